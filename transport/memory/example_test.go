// SPDX-License-Identifier: MIT

package memory_test

import (
	"fmt"
	"io"

	"github.com/troupe-go/troupe/transport/memory"
)

// A write does not wait for the reader, unlike with net.Pipe. One goroutine can therefore use both ends.
func ExamplePipe() {
	device, gateway := memory.Pipe()
	defer gateway.Close()
	_, err := io.WriteString(device, "hello")
	panicOn(err)
	panicOn(device.Close())

	received, err := io.ReadAll(gateway)
	panicOn(err)
	fmt.Println(string(received))
	// Output: hello
}

func panicOn(err error) {
	if err != nil {
		panic(err)
	}
}
