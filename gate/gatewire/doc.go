// SPDX-License-Identifier: MIT

// Package gatewire has the codecs of the structs of package gate, for the code from "troupe gen";
// games do not import it.
package gatewire
