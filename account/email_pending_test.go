// SPDX-License-Identifier: MIT

package account_test

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestNewPasswordKeepsAddressOfSameDevice(t *testing.T) {
	cfg, mail := withMail(true)
	run(t, 1, cfg, func(t *testing.T, w *world) {
		renew := func(device reply) reply {
			return w.must("password", with(device.proven(), fields{"newPassword": password}))
		}
		ann := renew(renew(w.register("ann")))
		require.Equal(t, annMail, ann.Account.PendingEmail)
		w.must("confirm", with(mail.ticket(annMail), ann.proven()))

		w.must("email", with(ann.proven(), fields{"email": "new@mail.test"}))
		ann = renew(ann)
		require.Equal(t, "new@mail.test", ann.Account.PendingEmail)

		thief := w.must("signin", named("ann"))
		w.must("email", with(thief.proven(), fields{"email": "thief@mail.test"}))
		ann = renew(ann)
		require.Empty(t, ann.Account.PendingEmail)
		w.refuses("ticket", "confirm", mail.ticket("thief@mail.test"), ann.proven())
	})
}
