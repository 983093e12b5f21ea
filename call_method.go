// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"fmt"
	"reflect"
	"sync"
	"sync/atomic"
	"unsafe"

	"github.com/troupe-go/troupe/internal/wire"
)

// Access is the access class of a method: which callers may call it.
type Access uint8

const (
	// AccessServer methods may be called by any actor or node of the cluster,
	// never by clients. It is the default.
	AccessServer Access = iota
	// AccessClient methods may also be called by clients through the gate.
	AccessClient
	// AccessSystem methods may be called by nodes with the "gm" or "system"
	// role and by the local node only. See also Callers.
	AccessSystem
)

// String returns "server", "client" or "system".
func (a Access) String() string {
	switch a {
	case AccessClient:
		return "client"
	case AccessSystem:
		return "system"
	}
	return "server"
}

// MethodInfo describes a handler without its argument and result types.
//
// Used by generated code; applications rarely need it.
type MethodInfo struct {
	// Name is the Go method's name.
	Name string
	// Number is the method's number on the wire, unique per kind. Generated code takes it from
	// the lock file. Otherwise it is a stable hash of the name.
	Number int32
	// Access is the caller class. Defaults to AccessServer.
	Access Access
	// MaxBytes caps the encoded arguments. Zero: the node's MaxMessageBytes.
	MaxBytes int
	// Level is the minimum level that a client needs to call an AccessClient method. The login
	// sets the client's level (gate.Identity). Zero allows every client.
	Level int32
	// ArgNames are the parameter names, for listings. May be nil.
	ArgNames []string
	// Secret names the parameters that are never shown, logged or audited.
	Secret []string
	// Durable reports that the handler also accepts durable messages; see PostDurable.
	Durable bool
	// Existing reports that a message for the handler never creates its receiver. Invoke must call RunIfStored.
	Existing bool
	// Step reports that the handler can be a step of a transaction; see Atomically.
	Step bool
	// NoHistory reports that the handler changes no field tagged `orm:"history"`, so these fields
	// are not compared after it. It has no effect on a step or a durable message.
	NoHistory bool
	// Job reports that the step is meant for jobs. If a game marks any step, operators can start jobs
	// only with marked steps.
	Job bool
	// Support reports that the support role may call the handler in the console; see admin.Act.Support.
	Support bool
}

// Method describes one handler with its types: A is a struct with one field
// per argument, R a struct with one field per result (without the error).
//
// Generated code declares one Method variable per handler and returns them
// from TroupeMethods; hand-written code may do the same. A Method must not be
// copied after first use, and its fields must not change.
//
// Used by generated code; applications rarely need it.
type Method[A, R any] struct {
	MethodInfo
	// Invoke calls the handler. self is the pointer to the actor's struct.
	// args may be modified; it is not used afterwards.
	Invoke func(ctx context.Context, self any, args *A, reply *R) error
	// The codecs append to, or read, the protobuf encoding of internal/wire.
	// Nil codecs fall back to reflection.
	AppendArgs  func(b []byte, args *A) []byte
	ParseArgs   func(b []byte, args *A) error
	AppendReply func(b []byte, reply *R) []byte
	ParseReply  func(b []byte, reply *R) error

	core typeless
}

// typeless is the part of a Method that needs no type parameters. It handles A and R through untyped
// pointers. A generic function is compiled once for every handler of a game, so there are as few as possible.
type typeless struct {
	once sync.Once
	// pointerAt is the index of the only word of A that is a pointer, if an envelope can hold A only as rotated.
	// Otherwise it is 0.
	pointerAt atomic.Uint32
	// inlineAt is the offset of A in an envelope; see envelope.ptr and words. It is 0 if A does not fit, and
	// until know has finished.
	inlineAt  atomic.Uintptr
	argsType  reflect.Type
	replyType reflect.Type
	argsSize  uintptr
	replySize uintptr
	argsPtrs  bool // A holds pointers
	replyPtrs bool // R holds pointers
	small     bool // R fits into a scratch and holds no pointers
	sizing    []sizedField
	codecs    codecPair
	copies    copyPlans
	result    []reflect.Type
	args      sync.Pool // of pointers to A
	reply     sync.Pool // of pointers to R
	out       sync.Pool // of *outgoing
}

// methodLayout is the memory layout of every Method[A, R]. A function that takes a *A is called as a function
// that takes an unsafe.Pointer.
type methodLayout struct {
	MethodInfo
	Invoke      func(ctx context.Context, self any, args, reply unsafe.Pointer) error
	AppendArgs  func(b []byte, args unsafe.Pointer) []byte
	ParseArgs   func(b []byte, args unsafe.Pointer) error
	AppendReply func(b []byte, reply unsafe.Pointer) []byte
	ParseReply  func(b []byte, reply unsafe.Pointer) error
	core        typeless
}

// whole returns the Method that contains m.
func (m *typeless) whole() *methodLayout {
	return (*methodLayout)(unsafe.Add(unsafe.Pointer(m), -int(unsafe.Offsetof(methodLayout{}.core))))
}

// scratch is a buffer for results without pointers.
type scratch [8]uint64

// Dispatcher is implemented (by generated code) by actor types whose handlers
// need no reflection. TroupeMethods returns the same slice at each call. The
// methods it lists are all the handlers of the type.
//
// Used by generated code; applications rarely need it.
type Dispatcher interface {
	TroupeMethods() []AnyMethod
}

// AnyMethod is a *Method[A, R] with its types erased. It cannot be implemented
// outside this package.
//
// Used by generated code; applications rarely need it.
type AnyMethod interface {
	// Info returns the method's description. The result is read-only.
	Info() *MethodInfo
	// ArgsType and ReplyType return A and R.
	ArgsType() reflect.Type
	ReplyType() reflect.Type

	untyped() erased
}

// erased is a handler without its static types, as a node uses it.
type erased interface {
	AnyMethod
	// resultTypes lists the types of the fields of R.
	resultTypes() []reflect.Type

	codecsOf() *codecPair
	// unencodable returns an error if the method cannot be called from other nodes.
	unencodable() error
	// omitted returns the fields that the encoding of the arguments and results lacks, or nil.
	omitted() error
	// prepare refuses a method that cannot be invoked.
	prepare() error
	// invoke runs the handler with e's arguments, and releases them. reply is a *R, which must be passed to
	// the caller or to putReply. It is nil if the results were stored in room.
	invoke(ctx context.Context, self any, e *envelope, room *scratch) (reply unsafe.Pointer, err error)
	// drop releases the arguments of an envelope that will not be invoked.
	drop(e envelope)
	// emptyReply returns a reply with zero results, and resultsIn returns the address of a reply's R.
	emptyReply() unsafe.Pointer
	resultsIn(reply unsafe.Pointer) unsafe.Pointer
	putReply(reply unsafe.Pointer)
	// payloadBytes is the size of the strings and slices directly in the arguments, which counts toward a
	// mailbox's byte limit. It takes ptr and words[0] of the envelope, because passing the envelope would
	// move it to the heap.
	payloadBytes(ptr unsafe.Pointer, word uint64) int64

	encodeArgs(b []byte, e envelope) ([]byte, error)
	decodeArgs(b []byte) (envelope, error)
	// decodeNext is decodeArgs into the zero envelope *e. It allocates the arguments from s.
	decodeNext(b []byte, e *envelope, s *argSlab) error
	encodeReply(b []byte, reply unsafe.Pointer) ([]byte, error)
	decodeReply(b []byte) (unsafe.Pointer, error)

	// setArgs builds an envelope from by-name arguments; getReply copies the
	// results out to pointers.
	setArgs(args []any) (envelope, error)
	getReply(reply unsafe.Pointer, results any) error
	// clone copies the arguments for a second delivery of the message.
	clone(e envelope) envelope

	copyPlans() *copyPlans
	// copyArgs replaces e with a message whose arguments have their own data. They must have a plan.
	copyArgs(e envelope) envelope
}

// sizedField is a string or slice directly in an argument struct.
type sizedField struct {
	offset uintptr
	elem   int64 // bytes per element
}

// Info implements AnyMethod.
//
// Used by generated code; applications rarely need it.
func (m *Method[A, R]) Info() *MethodInfo { return &m.MethodInfo }

// ArgsType implements AnyMethod.
//
// Used by generated code; applications rarely need it.
func (m *Method[A, R]) ArgsType() reflect.Type { return m.untyped().ArgsType() }

// ReplyType implements AnyMethod.
//
// Used by generated code; applications rarely need it.
func (m *Method[A, R]) ReplyType() reflect.Type { return m.untyped().ReplyType() }

func (m *Method[A, R]) untyped() erased { return m.core.know((*A)(nil), (*R)(nil)) }

// argsOutside returns where to store the arguments of e, a new envelope of m, after inside has returned nil.
// That is normally a pooled struct. But inside also returns nil if m is not initialized yet, because no node
// in this process has registered its kind. The arguments may then fit into e after all.
func argsOutside[A, R any](m *Method[A, R], e *envelope) unsafe.Pointer {
	m.untyped()
	if at := m.core.inside(e); at != nil {
		return at
	}
	e.ptr = m.core.newArgs()
	return e.ptr
}

func (m *typeless) untyped() erased         { return m }
func (m *typeless) Info() *MethodInfo       { return &m.whole().MethodInfo }
func (m *typeless) ArgsType() reflect.Type  { return m.argsType }
func (m *typeless) ReplyType() reflect.Type { return m.replyType }

func (m *typeless) resultTypes() []reflect.Type { return m.result }

// know initializes the fields that derive from A and R, and returns m. Its arguments are a nil *A and a nil
// *R.
func (m *typeless) know(toArgs, toReply any) erased {
	m.once.Do(func() {
		args, reply := reflect.TypeOf(toArgs).Elem(), reflect.TypeOf(toReply).Elem()
		m.argsType, m.replyType = args, reply
		m.argsSize, m.argsPtrs = args.Size(), hasPointers(args)
		m.sizing = sizedFields(args)
		if reply.Kind() == reflect.Struct {
			for i := range reply.NumField() {
				m.result = append(m.result, reply.Field(i).Type)
			}
		}
		m.replySize, m.replyPtrs = reply.Size(), hasPointers(reply)
		m.small = m.replySize <= unsafe.Sizeof(scratch{}) && !m.replyPtrs
		m.codecs.compile(args, reply)
		m.useReflectionForWrappers()
		m.copies = copyPlans{args: copyPlanOf(args), reply: copyPlanOf(reply)}
		pointerAt, hasOnePointer := onlyPointer(args)
		switch {
		case hasOnePointer && pointerAt == 0:
			m.inlineAt.Store(unsafe.Offsetof(envelope{}.ptr))
		case hasOnePointer:
			m.pointerAt.Store(pointerAt)
		case m.argsSize <= inlineBytes && !m.argsPtrs:
			m.inlineAt.Store(unsafe.Offsetof(envelope{}.words))
		}
	})
	return m
}

// useReflectionForWrappers replaces the codecs of types that contain a struct with an embedded proto message.
// Generated codecs encode only that message.
func (m *typeless) useReflectionForWrappers() {
	w := m.whole()
	if c := m.codecs.args.wire; c != nil && c.HasWrapper {
		w.AppendArgs, w.ParseArgs = untypedCodec(c)
	}
	if c := m.codecs.reply.wire; c != nil && c.HasWrapper {
		w.AppendReply, w.ParseReply = untypedCodec(c)
	}
}

func untypedCodec(c *wire.Codec) (encode func([]byte, unsafe.Pointer) []byte, parse func([]byte, unsafe.Pointer) error) {
	encode = func(b []byte, p unsafe.Pointer) []byte { return c.Append(b, reflect.NewAt(c.Type(), p).Elem()) }
	parse = func(b []byte, p unsafe.Pointer) error { return c.Parse(b, reflect.NewAt(c.Type(), p).Elem()) }
	return encode, parse
}

// parseGuarded calls the ParseArgs or ParseReply of a Method, and returns its panic as an error.
func parseGuarded(parse func([]byte, unsafe.Pointer) error, b []byte, p unsafe.Pointer) (err error) {
	defer wire.Recover(&err)
	return parse(b, p)
}

func (m *typeless) codecsOf() *codecPair { return &m.codecs }

func (m *typeless) omitted() error { return m.codecs.omitted() }

func (m *typeless) prepare() error {
	if w := m.whole(); w.Invoke == nil {
		return fmt.Errorf("%w: method %s has no Invoke function", ErrBadHandler, w.Name)
	}
	return nil
}

// unencodable assumes that a method with its own codecs can be encoded.
func (m *typeless) unencodable() error {
	if m.whole().AppendArgs != nil {
		return nil
	}
	return m.codecs.unencodable()
}

// inline reports whether an envelope holds A itself.
func (m *typeless) inline() bool { return m.inlineAt.Load() != 0 }

// led reports whether an inline A begins with its only pointer, which is in envelope.ptr.
func (m *typeless) led() bool { return m.inlineAt.Load() == unsafe.Offsetof(envelope{}.ptr) }

// inside returns the place of inline arguments in e, and nil if they are not inline.
func (m *typeless) inside(e *envelope) unsafe.Pointer {
	if at := m.inlineAt.Load(); at != 0 {
		return unsafe.Add(unsafe.Pointer(e), at)
	}
	return nil
}

// newArgs returns a pointer to a zero A.
func (m *typeless) newArgs() unsafe.Pointer {
	if p, ok := m.args.Get().(unsafe.Pointer); ok {
		return p
	}
	return reflect.New(m.argsType).UnsafePointer()
}

func (m *typeless) invoke(ctx context.Context, self any, e *envelope, s *scratch) (reply unsafe.Pointer, err error) {
	var r unsafe.Pointer
	if s != nil && m.small {
		*s = scratch{}
		r = unsafe.Pointer(s)
	} else {
		r = m.emptyReply()
		reply = r
	}
	if at := m.inlineAt.Load(); at != 0 {
		err = m.whole().Invoke(ctx, self, unsafe.Add(unsafe.Pointer(e), at), r)
		e.ptr = nil
		return reply, err
	}
	err = m.whole().Invoke(ctx, self, e.ptr, r)
	m.drop(*e)
	e.ptr = nil
	return reply, err
}

// emptyReply returns a pointer to a zero R.
func (m *typeless) emptyReply() unsafe.Pointer {
	if p, ok := m.reply.Get().(unsafe.Pointer); ok {
		return p
	}
	return reflect.New(m.replyType).UnsafePointer()
}

func (m *typeless) resultsIn(reply unsafe.Pointer) unsafe.Pointer { return reply }

func (m *typeless) release(a unsafe.Pointer, pooled bool) {
	wipe(a, m.argsSize, m.argsPtrs)
	if pooled {
		m.args.Put(a)
	}
}

// wipe zeroes the value at p. If the value holds any pointer, all of its words are cleared as pointers. That
// is harmless for the other words, because the garbage collector knows which words are pointers.
func wipe(p unsafe.Pointer, size uintptr, pointers bool) {
	if pointers {
		clear(unsafe.Slice((*unsafe.Pointer)(p), size/unsafe.Sizeof(p)))
	} else {
		clear(unsafe.Slice((*byte)(p), size))
	}
}

func (m *typeless) drop(e envelope) {
	if !m.inline() && e.ptr != nil && e.words[0] != sharedArgs {
		m.release(e.ptr, e.pooled())
	}
}

func (m *typeless) putReply(reply unsafe.Pointer) {
	if reply == nil {
		return
	}
	wipe(reply, m.replySize, m.replyPtrs)
	m.reply.Put(reply)
}

func (m *typeless) payloadBytes(ptr unsafe.Pointer, word uint64) int64 {
	if !m.led() {
		return payloadBytes(m.sizing, ptr)
	}
	return m.bytesOfLength(word)
}

// bytesOfLength is payloadBytes for arguments in an envelope, in which the length follows the only pointer.
func (m *typeless) bytesOfLength(length uint64) int64 {
	if len(m.sizing) == 0 {
		return 0
	}
	return int64(length) * m.sizing[0].elem
}

func (m *typeless) clone(e envelope) envelope {
	if m.inline() {
		return e
	}
	a := m.newArgs()
	reflect.NewAt(m.argsType, a).Elem().Set(reflect.NewAt(m.argsType, e.ptr).Elem())
	e.ptr, e.words[0] = a, 0
	return e
}

// unload copies the inline arguments from e to a. load copies them from a to e.
func (m *typeless) unload(e *envelope, a unsafe.Pointer) {
	rest := unsafe.Slice((*byte)(a), m.argsSize)
	if m.led() {
		*(*unsafe.Pointer)(a) = e.ptr
		rest = rest[unsafe.Sizeof(a):] // unlike unsafe.Add, this never points past the arguments
	}
	copy(rest, unsafe.Slice((*byte)(unsafe.Pointer(&e.words)), len(rest)))
}

func (m *typeless) load(e *envelope, a unsafe.Pointer) {
	rest := unsafe.Slice((*byte)(a), m.argsSize)
	if m.led() {
		e.ptr = *(*unsafe.Pointer)(a)
		rest = rest[unsafe.Sizeof(a):]
	}
	copy(unsafe.Slice((*byte)(unsafe.Pointer(&e.words)), len(rest)), rest)
}

func (m *typeless) encodeArgs(b []byte, e envelope) ([]byte, error) {
	a := e.ptr
	if m.inline() { // a pointer into e would move e to the heap
		a = m.newArgs()
		defer m.release(a, true)
		m.unload(&e, a)
	}
	return m.appendArgs(b, a)
}

func (m *typeless) appendArgs(b []byte, a unsafe.Pointer) ([]byte, error) {
	if w := m.whole(); w.AppendArgs != nil {
		return w.AppendArgs(b, a), nil
	}
	return m.codecs.args.append(b, reflect.NewAt(m.argsType, a).Elem())
}

func (m *typeless) decodeArgs(b []byte) (envelope, error) {
	e := envelope{m: m}
	a := m.newArgs()
	if err := m.parseArgs(b, a); err != nil {
		return e, err
	}
	if !m.inline() {
		e.ptr = a
		return e, nil
	}
	m.load(&e, a)
	m.release(a, true)
	return e, nil
}

func (m *typeless) decodeNext(b []byte, e *envelope, s *argSlab) error {
	if a := m.inside(e); a != nil {
		if err := m.parseArgs(b, a); err != nil {
			m.release(a, false)
			return err
		}
		e.m = m
		return nil
	}
	if s.left == 0 {
		s.left = min(max(s.want, 1), maxSlab)
		s.next = reflect.MakeSlice(reflect.SliceOf(m.argsType), s.left, s.left).UnsafePointer()
	}
	a := s.next
	if err := m.parseArgs(b, a); err != nil {
		m.release(a, false)
		return err
	}
	e.m, e.ptr, e.words[0] = m, a, slabArgs
	if s.left--; s.left > 0 {
		s.next = unsafe.Add(a, m.argsSize)
	} else {
		s.next = nil
	}
	return nil
}

// parseArgs decodes b into the A at a, which is zero.
func (m *typeless) parseArgs(b []byte, a unsafe.Pointer) (err error) {
	w := m.whole()
	if w.ParseArgs != nil {
		err = parseGuarded(w.ParseArgs, b, a)
	} else {
		err = m.codecs.args.parse(b, reflect.NewAt(m.argsType, a).Elem())
	}
	if err != nil {
		return fmt.Errorf("%w: %s: %w", ErrBadArguments, w.Name, err)
	}
	return nil
}

func (m *typeless) encodeReply(b []byte, reply unsafe.Pointer) ([]byte, error) {
	if w := m.whole(); w.AppendReply != nil {
		return w.AppendReply(b, reply), nil
	}
	return m.codecs.reply.append(b, reflect.NewAt(m.replyType, reply).Elem())
}

func (m *typeless) decodeReply(b []byte) (unsafe.Pointer, error) {
	r := m.emptyReply()
	if w := m.whole(); w.ParseReply != nil {
		return r, parseGuarded(w.ParseReply, b, r)
	}
	return r, m.codecs.reply.parse(b, reflect.NewAt(m.replyType, r).Elem())
}

func (m *typeless) setArgs(args []any) (envelope, error) {
	a := m.newArgs()
	if err := assignArgs(&m.whole().MethodInfo, reflect.NewAt(m.argsType, a).Elem(), args); err != nil {
		return envelope{}, err
	}
	e := envelope{m: m}
	if m.inline() {
		m.load(&e, a)
		m.release(a, true)
	} else {
		e.ptr = a
	}
	return e, nil
}

func (m *typeless) getReply(reply unsafe.Pointer, results any) error {
	return assignResults(m.whole().Name, reflect.NewAt(m.replyType, reply).Elem(), results)
}

// sizedFields lists the strings and slices directly in struct t.
func sizedFields(t reflect.Type) []sizedField {
	var fields []sizedField
	if t.Kind() != reflect.Struct {
		return nil
	}
	for i := range t.NumField() {
		f := t.Field(i)
		switch f.Type.Kind() {
		case reflect.String:
			fields = append(fields, sizedField{f.Offset, 1})
		case reflect.Slice:
			fields = append(fields, sizedField{f.Offset, int64(f.Type.Elem().Size())})
		}
	}
	return fields
}

// payloadBytes adds up the sized fields of the struct at p. Strings and slices
// both keep their length in their second word.
func payloadBytes(fields []sizedField, p unsafe.Pointer) int64 {
	if p == nil {
		return 0
	}
	var n int64
	for _, f := range fields {
		length := *(*int)(unsafe.Add(p, f.offset+unsafe.Sizeof(uintptr(0))))
		n += int64(length) * f.elem
	}
	return n
}

// onlyPointer returns the index of the word of the struct type t that is a pointer, if t can be stored in an envelope. The
// struct must fit, have one string, slice, map or pointer, and hold no other pointer. This needs a 64-bit platform, where
// a length has the size of an element of envelope.words.
func onlyPointer(t reflect.Type) (word uint32, ok bool) {
	if unsafe.Sizeof(uintptr(0)) != 8 || t.Kind() != reflect.Struct || t.Size() > 8+inlineBytes {
		return 0, false
	}
	for i := range t.NumField() {
		f := t.Field(i)
		if !hasPointers(f.Type) {
			continue
		}
		kind := f.Type.Kind()
		beginsWithPointer := kind == reflect.String || kind == reflect.Slice || kind == reflect.Pointer || kind == reflect.Map
		if ok || !beginsWithPointer {
			return 0, false
		}
		word, ok = uint32(f.Offset/8), true
	}
	return word, ok
}

// hasPointers reports whether values of type t hold anything the garbage
// collector must see.
func hasPointers(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.Bool, reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64,
		reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64,
		reflect.Uintptr, reflect.Float32, reflect.Float64, reflect.Complex64, reflect.Complex128:
		return false
	case reflect.Array:
		return t.Len() > 0 && hasPointers(t.Elem())
	case reflect.Struct:
		for i := range t.NumField() {
			if hasPointers(t.Field(i).Type) {
				return true
			}
		}
		return false
	}
	return true
}
