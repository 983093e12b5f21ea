// SPDX-License-Identifier: MIT

package troupe

import (
	"bytes"
	"testing"
)

// FuzzTransactionMessages checks that whatever a decoder accepts survives another round trip.
func FuzzTransactionMessages(f *testing.F) {
	step := Step{to: Ref{Kind: "player", Node: "n1", ID: -7, Name: "ann"}, method: "Swap", args: []byte{1}}
	refused := step.refuse(&UserError{Code: 3, Text: "bag full"})
	f.Add(appendTxRequest(nil, &txRequest{Steps: []Step{step}, Prepared: [][]byte{{2, 3}}}))
	f.Add(appendTxResult(nil, &refused))
	f.Add([]byte{})
	f.Fuzz(func(t *testing.T, b []byte) {
		var request, again txRequest
		if parseTxRequest(b, &request) == nil {
			encoded := appendTxRequest(nil, &request)
			if len(request.Steps) == 0 || parseTxRequest(encoded, &again) != nil || !bytes.Equal(encoded, appendTxRequest(nil, &again)) {
				t.Errorf("request %+v became %+v", request, again)
			}
		}
		var result, second txResult
		if parseTxResult(b, &result) == nil {
			err := parseTxResult(appendTxResult(nil, &result), &second)
			if err != nil || second.Committed != (b[0] == txCommitted) || second.Actor != result.Actor || second.Yielded != result.Yielded ||
				!second.Committed && second.Cause == nil {
				t.Errorf("result %+v became %+v, %v", result, second, err)
			}
		}
	})
}
