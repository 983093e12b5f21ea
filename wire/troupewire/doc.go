// SPDX-License-Identifier: MIT

// Package troupewire has the codecs of the structs of package troupe, for the code from "troupe gen";
// games do not import it.
package troupewire
