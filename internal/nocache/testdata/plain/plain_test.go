// SPDX-License-Identifier: MIT

package plain
