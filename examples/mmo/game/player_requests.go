// SPDX-License-Identifier: MIT

package game

import "slices"

// keepRequests is the length of PlayerData.Requests. A client repeats only its latest requests.
const keepRequests = 16

// hasRequest reports whether the request with this number has had its effect.
func (d *PlayerData) hasRequest(number int64) bool { return slices.Contains(d.Requests, number) }

// addRequest records a request's number. A client that never repeats its request passes 0.
func (d *PlayerData) addRequest(number int64) {
	if number == 0 {
		return
	}
	d.Requests = append(d.Requests, number)
	if len(d.Requests) > keepRequests {
		d.Requests = slices.Delete(d.Requests, 0, 1)
	}
}
