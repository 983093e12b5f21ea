// SPDX-License-Identifier: MIT

// The clients of rooms, which send commands through the player's own actor.

package export

import (
	_ "embed"
	"fmt"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
)

var (
	//go:embed commands.ts
	tsCommands string
	//go:embed commands.cs
	csCommands string
)

// commandCaller names the class in commands.ts and commands.cs.
const commandCaller = "CommandCaller"

func (s *Surface) hasRooms() bool {
	return slices.ContainsFunc(s.Kinds, func(k Kind) bool { return k.Room })
}

// withCarrierNumbers fills in the method numbers of commands.ts or commands.cs.
func withCarrierNumbers(source string) string {
	return strings.NewReplacer("ROOM_CALL", fmt.Sprint(model.RoomCallNumber), "ROOM_SEND", fmt.Sprint(model.RoomSendNumber)).Replace(source)
}

// clientParameters returns the parameters that a client passes. The server supplies a command's seat.
func clientParameters(m *model.Method) []*model.Field {
	if m.Command {
		return m.Args.Fields[1:]
	}
	return m.Args.Fields
}

// roomConstructor prints the start of a room's class.
func (p *tsPrinter) roomConstructor(k Kind) {
	p.printf("\n%sexport class %sClient {\n", jsdoc("", fmt.Sprintf(
		"%sClient sends commands to the player's current room, which must be of kind %q.", k.Type, k.Name)), k.Type)
	p.printf("  private readonly caller: CommandCaller;\n\n")
	p.printf("  constructor(caller: Caller) {\n    this.caller = new CommandCaller(caller, %q);\n  }\n", k.Name)
}

// roomConstructor prints the start of a room's class.
func (p *csPrinter) roomConstructor(k Kind) {
	p.doc("    ", fmt.Sprintf("Sends commands to the player's current room, which must be of kind %q.", k.Name))
	p.printf("    public sealed class %sClient\n    {\n        private readonly CommandCaller caller;\n\n", k.Type)
	p.printf("        public %sClient(ICaller caller)\n        {\n            this.caller = new CommandCaller(caller, %q);\n        }\n", k.Type, k.Name)
	p.printf("\n        /// <summary>Uses the methods of a session, as in new %sClient(session.Call, session.Send).</summary>\n", k.Type)
	p.printf("        public %sClient(Func<int, byte[], string, long, string, Task<byte[]>> call, Action<int, byte[], string, long, string> send)\n"+
		"            : this(new SessionCaller(call, send)) { }\n", k.Type)
}

// roomService prints the comment of a room's service.
func (p *protoPrinter) roomService(k Kind) {
	p.printf("// %s has the commands of rooms of kind %q. A client wraps a command's number and\n"+
		"// arguments in a %sArgs, and sends that to its own actor: as method %d for\n"+
		"// a reply, which is a %[3]sReply, or as method %[5]d one way.\n",
		k.Type, k.Name, protoCarrier, model.RoomCallNumber, model.RoomSendNumber)
}

// protoCarrier begins the names of the messages that wrap a command and its reply.
const protoCarrier = "TroupeCommand"

func (p *protoPrinter) carrierMessages() {
	p.printf("message %sArgs {\n  string kind = 1;\n  int32 method = 2;\n  bytes args = 3;\n}\n\n", protoCarrier)
	p.printf("message %sReply {\n  bytes reply = 1;\n}\n\n", protoCarrier)
}
