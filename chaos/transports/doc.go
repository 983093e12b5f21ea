// SPDX-License-Identifier: MIT

// Package transports tests attached connections over each transport that docs/start/existing-server.md and its
// subpages name. It is a module of its own, so that the users of package gate do not depend on those libraries.
package transports
