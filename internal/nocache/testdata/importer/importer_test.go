// SPDX-License-Identifier: MIT

package importer

import _ "github.com/troupe-go/troupe/internal/nocache"
