// SPDX-License-Identifier: MIT

// Package transports tests attached connections over each transport that docs/start/existing-server/transports.md names,
// with the code of that page. It is a module of its own, so that the users of package gate do not depend on those libraries.
package transports
