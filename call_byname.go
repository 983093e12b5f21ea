// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"fmt"
	"math"
	"reflect"

	"github.com/troupe-go/troupe/internal/show"
	"github.com/troupe-go/troupe/internal/typed"
)

// Send sends a one-way message by method name; see Call for the rules and Post
// for what a nil error means.
func (n *Node) Send(ref Ref, method string, args ...any) error {
	return SendFrom(n, ref, method, args...)
}

// Call calls a method by name and stores its result in result. result is a pointer,
// Results(pointers...) for several results, or nil to discard them. A *any accepts every form:
// it receives nil for no result and []any for several. Call is meant for consoles, tools and
// tests. Generated references are type-safe and faster.
//
// Arguments must have the types of the parameters, with two exceptions: a number is converted
// if its value is preserved exactly, and Text is parsed as the parameter's type.
// ErrUnknownKind, ErrUnknownMethod and ErrBadArguments report a mismatch. The handler has not
// run in those cases.
func (n *Node) Call(ctx context.Context, ref Ref, method string, result any, args ...any) error {
	return CallFrom(ctx, n, ref, method, result, args...)
}

// SendFrom is Node.Send from an actor.
func SendFrom(from Caller, ref Ref, method string, args ...any) error {
	h, e, err := prepare(from, ref, method, args)
	if err != nil {
		return &CallError{To: ref, Method: method, Err: err}
	}
	if h.mayLeaveNode() {
		outgoing := e // escapes to the heap
		args := e.m.(interface{ argsIn(*envelope) reflect.Value }).argsIn(&outgoing)
		if err := h.checkOutgoing(e.m.codecsOf().args.wire, &outgoing, args.Addr().UnsafePointer()); err != nil {
			return h.failed(e, err)
		}
	}
	h.isolateArgs(context.Background(), &e)
	return h.sendSlow(e)
}

// CallFrom is Node.Call from an actor. The call carries the call chain, so that cycles are
// detected.
func CallFrom(ctx context.Context, from Caller, ref Ref, method string, result any, args ...any) error {
	h, e, err := prepare(from, ref, method, args)
	if err == nil {
		err = checkResults(e.m, result)
	}
	if err != nil {
		return &CallError{To: ref, Method: method, Err: misplaced(method, result, err)}
	}
	m := e.m
	if all, ok := result.(*any); ok && all != nil && len(m.resultTypes()) == 0 {
		*all, result = nil, nil
	}
	h.isolateArgs(ctx, &e)
	r, err := h.call(ctx, &e)
	if err != nil {
		return err
	}
	err = m.getReply(r.at, result)
	h.node.release(m, r)
	if err != nil {
		return &CallError{To: ref, Method: method, Sent: true, Err: err}
	}
	return nil
}

// prepare finds the target's method and packs the arguments.
func prepare(from Caller, ref Ref, method string, args []any) (sending, envelope, error) {
	if ref.IsZero() {
		return sending{}, envelope{}, ErrNoActor
	}
	h := sendingOf(from, ref)
	if h.node == nil {
		return h, envelope{}, errNoSender
	}
	if h.kind == nil {
		return h, envelope{}, h.node.unknownKind(ref.Kind)
	}
	m, ok := h.kind.byName[method]
	if !ok {
		return h, envelope{}, h.kind.unknownMethod(method)
	}
	e, err := m.setArgs(args)
	return h, e, err
}

// MethodByNumber returns a handler of a kind by its wire number.
//
// Used by package gate and other entry points; game logic does not need it.
func (n *Node) MethodByNumber(kindName string, number int32) (AnyMethod, bool) {
	k := n.kindOf(kindName)
	if k == nil {
		return nil, false
	}
	m, ok := k.byNumber[number]
	if !ok {
		return nil, false
	}
	return m, true
}

// CallEncoded calls a method with encoded arguments and returns the encoded results. Gateways
// and other nodes use this path. access is the caller's access class. A method of a higher
// class is refused with ErrAccess. With AccessClient, NaN and infinite floats in the arguments
// are refused with ErrBadArguments. The results are encoded within the handler's turn.
//
// Used by package gate and other entry points; game logic does not need it.
func (n *Node) CallEncoded(ctx context.Context, ref Ref, number int32, args []byte, access Access) ([]byte, error) {
	return n.callEncoded(ctx, false, ref, number, args, access)
}

// CallEncodedHere is CallEncoded for a caller that can tolerate a slow handler. If the actor is
// on this node and idle, the turn runs on the caller's goroutine, as for an Inline kind, which
// saves waking another goroutine. The call then returns only when the handler returns, even if
// ctx has ended.
//
// Used by package gate and other entry points; game logic does not need it.
func (n *Node) CallEncodedHere(ctx context.Context, ref Ref, number int32, args []byte, access Access) ([]byte, error) {
	return n.callEncoded(ctx, true, ref, number, args, access)
}

func (n *Node) callEncoded(ctx context.Context, here bool, ref Ref, number int32, args []byte, access Access) ([]byte, error) {
	h, e, err := n.prepareEncoded(ref, number, args, access)
	h.here = here
	if err != nil {
		return nil, &CallError{To: ref, Method: fmt.Sprint(number), Err: err}
	}
	h.reply = replyEncoded
	if h.client {
		h.reply = replyEncodedForClient
	}
	m, w := e.m, waiting{}
	if c := h.ask(ctx, &e, &w); c != nil {
		<-c.Ended
	}
	r, err := h.answered(ctx, m, &w)
	if err != nil {
		return nil, err
	}
	b := w.encoded
	if r.call != nil {
		b = r.call.encoded
	}
	if b == nil { // the results refer to nothing, or are a copy
		b, err = h.reply.encode(m, r.at)
	}
	n.release(m, r)
	if err == nil && len(b) > n.cfg.MaxMessageBytes {
		err = fmt.Errorf("%w: results of %d bytes", ErrTooLarge, len(b))
	}
	if err != nil {
		return nil, &CallError{To: ref, Method: m.Info().Name, Sent: true, Err: err}
	}
	if len(b) == 0 {
		return nil, nil
	}
	return b, nil
}

// SendEncoded is the one-way form of CallEncoded.
//
// Used by package gate and other entry points; game logic does not need it.
func (n *Node) SendEncoded(ref Ref, number int32, args []byte, access Access) error {
	return n.sendEncoded(nil, ref, number, args, access)
}

// SendEncodedWith is SendEncoded for a message that carries the trace context of ctx.
//
// Used by package gate and other entry points; game logic does not need it.
func (n *Node) SendEncodedWith(ctx context.Context, ref Ref, number int32, args []byte, access Access) error {
	return n.sendEncoded(n.traceIn(ctx), ref, number, args, access)
}

func (n *Node) sendEncoded(trace *TraceContext, ref Ref, number int32, args []byte, access Access) error {
	h, e, err := n.prepareEncoded(ref, number, args, access)
	if err != nil {
		return &CallError{To: ref, Method: fmt.Sprint(number), Err: err}
	}
	if trace != nil {
		e.meta = &meta{trace: trace, queued: n.now(), client: h.client}
	}
	return h.sendSlow(e)
}

// SendEncodedHere is SendEncoded for a caller that can lend its goroutine. If the actor is on
// this node and idle, turn may be non-nil. turn runs the handler, and the handler of an idle
// actor that this one sends to, without waking another goroutine. The message counts as sent,
// but the actor does nothing until turn is called: call it immediately and exactly once. It
// runs for as long as those actors have messages.
//
// Used by package gate and other entry points; game logic does not need it.
func (n *Node) SendEncodedHere(ref Ref, number int32, args []byte, access Access) (turn func(), err error) {
	h, e, err := n.prepareEncoded(ref, number, args, access)
	if err != nil {
		return nil, &CallError{To: ref, Method: fmt.Sprint(number), Err: err}
	}
	c := h.to
	near := c != nil && (ref.Node == "" || ref.Node == n.name) && (!c.kind.clustered || c.where.Load() == whereHere)
	if near && h.admit() == nil && c.kind.everFits(&e) && c.tryAcquire() {
		j := job{env: e}
		c.assign(&j)
		return schedulerOf(n).Lend(&j), nil
	}
	return nil, h.sendSlow(e)
}

func (n *Node) prepareEncoded(ref Ref, number int32, args []byte, access Access) (sending, envelope, error) {
	h := sendingOf(n, ref)
	if ref.IsZero() {
		return h, envelope{}, ErrNoActor
	}
	if h.kind == nil {
		return h, envelope{}, fmt.Errorf("%w: %q", ErrUnknownKind, ref.Kind)
	}
	m, ok := h.kind.byNumber[number]
	if !ok {
		return h, envelope{}, fmt.Errorf("%w: %s has no handler %d", ErrUnknownMethod, ref.Kind, number)
	}
	info := m.Info()
	if !access.reaches(info.Access) {
		return h, envelope{}, fmt.Errorf("%w: %s.%s is for %v callers", ErrAccess, ref.Kind, info.Name, info.Access)
	}
	limit := n.cfg.MaxMessageBytes
	if info.MaxBytes > 0 {
		limit = info.MaxBytes
	}
	if len(args) > limit {
		return h, envelope{}, fmt.Errorf("%w: arguments of %d bytes, the limit is %d", ErrTooLarge, len(args), limit)
	}
	if codec := m.codecsOf().args.wire; access == AccessClient && codec != nil {
		err := codec.Floats.Check(args)
		if err != nil {
			return h, envelope{}, fmt.Errorf("%w: %s: %w", ErrBadArguments, info.Name, err)
		}
	}
	e, err := m.decodeArgs(args)
	if h.client = access == AccessClient; h.client {
		e.meta = &n.clientMeta // a call replaces it with its own
	}
	return h, e, err
}

// reaches reports whether a caller of class a may call a method of class m.
func (a Access) reaches(m Access) bool {
	switch a {
	case AccessSystem:
		return true
	case AccessServer:
		return m != AccessSystem
	}
	return m == AccessClient
}

// EncodeError returns the wire form of an error: its code, the user's code if
// it is a Coder, and its text.
//
// Used by package gate and other entry points; game logic does not need it.
func EncodeError(err error) (code Code, userCode int32, text string) {
	return errorCode(soundError(err))
}

// DecodeError is the inverse of EncodeError.
//
// Used by package gate and other entry points; game logic does not need it.
func DecodeError(code Code, userCode int32, text string) error {
	return errorFromCode(code, userCode, text)
}

// Results collects the pointers of a by-name call with several results:
// node.Call(ctx, ref, "Stat", troupe.Results(&hp, &mp)).
func Results(pointers ...any) any { return resultList(pointers) }

type resultList []any

// Text is an argument of a call by name as a person typed it. It is parsed as the type of the
// parameter. Strings need no quotes, durations are written 1h30m or 7d, and times 2026-01-31 18:30
// (UTC unless a zone follows). Lists, maps and structs are JSON; unknown members and arrays of
// another length are refused. Errors quote the text only if the handler takes no secret.
//
// Used by the console and other operations tools; game logic does not need it.
type Text string

// assignArgs sets the fields of dst, an argument struct, from by-name
// arguments. Numbers convert when the value survives exactly; everything else
// must be assignable. The error names the first argument that does not fit.
func assignArgs(info *MethodInfo, dst reflect.Value, args []any) error {
	method := info.Name
	if len(args) != dst.NumField() {
		return fmt.Errorf("%w: %s takes %s, got %d", ErrBadArguments, method, plural(dst.NumField(), "argument"), len(args))
	}
	for i, arg := range args {
		if err := assign(dst.Field(i), arg); err != nil {
			// One secret hides all arguments: they may have been given in the wrong order.
			if t, ok := arg.(Text); ok && len(info.Secret) == 0 && !show.HasSecrets(dst.Type()) {
				err = typed.Quote(err, string(t))
			}
			return fmt.Errorf("%w: %s: argument %d: %w", ErrBadArguments, method, i+1, err)
		}
	}
	return nil
}

// assignResults copies the fields of src, a result struct, to the caller's
// pointers. A nil results discards them.
func assignResults(method string, src reflect.Value, results any) error {
	if results == nil {
		return nil
	}
	if all, ok := results.(*any); ok && all != nil && src.NumField() > 1 {
		values := make([]any, src.NumField())
		for i := range values {
			values[i] = src.Field(i).Interface()
		}
		*all = values
		return nil
	}
	list, ok := results.(resultList)
	if !ok {
		if src.NumField() == 1 {
			return assignResult(method, 0, src.Field(0), results)
		}
		list = resultList{results}
	}
	if len(list) != src.NumField() {
		return fmt.Errorf("%w: %s returns %s, got pointers for %d", ErrBadArguments, method, plural(src.NumField(), "result"), len(list))
	}
	for i, p := range list {
		if err := assignResult(method, i, src.Field(i), p); err != nil {
			return err
		}
	}
	return nil
}

func assignResult(method string, i int, src reflect.Value, pointer any) error {
	p := reflect.ValueOf(pointer)
	if p.Kind() != reflect.Pointer || p.IsNil() {
		return fmt.Errorf("%w: %s: result %d: want a pointer, got %T", ErrBadArguments, method, i+1, pointer)
	}
	if t := src.Type(); t == p.Type().Elem() || t.AssignableTo(p.Type().Elem()) {
		p.Elem().Set(src)
		return nil
	}
	if err := convert(p.Elem(), src); err != nil {
		return fmt.Errorf("%w: %s has run, but its result %d does not fit: %w", ErrEncoding, method, i+1, err)
	}
	return nil
}

// checkResults checks the result pointers before the call, so that a wrong pointer fails without
// running the handler. Only the range of a number is checked afterwards.
func checkResults(m erased, results any) error {
	if all, ok := results.(*any); results == nil || ok && all != nil {
		return nil
	}
	name, types := m.Info().Name, m.resultTypes()
	list, ok := results.(resultList)
	if !ok {
		if len(types) != 1 {
			return fmt.Errorf("%w: %s returns %s, got a pointer for 1: see Results", ErrBadArguments, name, plural(len(types), "result"))
		}
		return checkResult(name, 0, types[0], results)
	}
	if len(list) != len(types) {
		return fmt.Errorf("%w: %s returns %s, got pointers for %d", ErrBadArguments, name, plural(len(types), "result"), len(list))
	}
	for i, p := range list {
		if err := checkResult(name, i, types[i], p); err != nil {
			return err
		}
	}
	return nil
}

func checkResult(method string, i int, src reflect.Type, pointer any) error {
	p := reflect.ValueOf(pointer)
	if p.Kind() != reflect.Pointer || p.IsNil() {
		return fmt.Errorf("%w: %s: result %d: want a pointer, got %T", ErrBadArguments, method, i+1, pointer)
	}
	dst := p.Type().Elem()
	if src == dst || src.AssignableTo(dst) || isNumber(src.Kind()) && isNumber(dst.Kind()) ||
		src.Kind() == reflect.String && dst.Kind() == reflect.String {
		return nil
	}
	return fmt.Errorf("%w: %s: result %d: want *%s, got %T", ErrBadArguments, method, i+1, src, pointer)
}

func assign(dst reflect.Value, arg any) error {
	if t, ok := arg.(Text); ok {
		return typed.Text(dst, string(t))
	}
	if arg == nil {
		switch dst.Kind() {
		case reflect.Pointer, reflect.Slice, reflect.Map:
			dst.SetZero()
			return nil
		}
		return fmt.Errorf("want %s, got nil", dst.Type())
	}
	src := reflect.ValueOf(arg)
	if t := src.Type(); t == dst.Type() || t.AssignableTo(dst.Type()) {
		dst.Set(src)
		return nil
	}
	return convert(dst, src)
}

// convert sets dst to src if both are numbers, or both are strings, and the
// value survives exactly.
func convert(dst, src reflect.Value) error {
	if dst.Kind() == reflect.String && src.Kind() == reflect.String {
		dst.SetString(src.String())
		return nil
	}
	if !isNumber(dst.Kind()) || !isNumber(src.Kind()) {
		return fmt.Errorf("want %s, got %s", dst.Type(), src.Type())
	}
	if !fits(dst, src) {
		return fmt.Errorf("%v does not fit into %s", src, dst.Type())
	}
	dst.Set(src.Convert(dst.Type()))
	return nil
}

func isNumber(k reflect.Kind) bool {
	return k >= reflect.Int && k <= reflect.Float64 && k != reflect.Uintptr
}

func fits(dst, src reflect.Value) bool {
	switch {
	case src.CanInt():
		v := src.Int()
		switch {
		case dst.CanInt():
			return !dst.OverflowInt(v)
		case dst.CanUint():
			return v >= 0 && !dst.OverflowUint(uint64(v))
		}
		return int64(float64(v)) == v && v != math.MaxInt64 && exactFloat(dst, float64(v))
	case src.CanUint():
		v := src.Uint()
		switch {
		case dst.CanInt():
			return v <= math.MaxInt64 && !dst.OverflowInt(int64(v))
		case dst.CanUint():
			return !dst.OverflowUint(v)
		}
		return v < 1<<63 && uint64(float64(v)) == v && exactFloat(dst, float64(v))
	}
	v := src.Float()
	switch {
	case dst.CanInt():
		return v == math.Trunc(v) && v >= -(1<<63) && v < 1<<63 && !dst.OverflowInt(int64(v))
	case dst.CanUint():
		return v == math.Trunc(v) && v >= 0 && v < 1<<64 && !dst.OverflowUint(uint64(v))
	}
	return exactFloat(dst, v)
}

func exactFloat(dst reflect.Value, v float64) bool {
	return dst.Kind() == reflect.Float64 || math.IsNaN(v) || float64(float32(v)) == v
}
