// SPDX-License-Identifier: MIT

package admin

import "net/http"

// MountAPI serves api under "_" + name + "/". Pages omits it.
//
// Deprecated: Use [Desk.Mount].
func (d *Desk) MountAPI(name string, api http.Handler) { privateDesk{d}.MountAPI(name, api) }
