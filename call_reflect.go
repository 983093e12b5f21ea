// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"sync"
	"unsafe"

	"github.com/troupe-go/troupe/internal/core/direct"
	"github.com/troupe-go/troupe/internal/deepcopy"
	"github.com/troupe-go/troupe/internal/wire"
	prim "github.com/troupe-go/troupe/wire"
)

var (
	contextType = reflect.TypeFor[context.Context]()
	errorType   = reflect.TypeFor[error]()
)

// findMethods returns the handlers of t, a pointer to a struct that embeds
// Actor: from its Dispatcher if it has one, by reflection otherwise.
func findMethods(t reflect.Type) ([]erased, error) {
	if d, ok := reflect.New(t.Elem()).Interface().(Dispatcher); ok {
		return dispatched(d, t)
	}
	var methods []erased
	for i := range t.NumMethod() {
		rm := t.Method(i)
		if _, isHook := hooks[rm.Name]; isHook || fromActor(rm) {
			continue
		}
		m, err := newHandler(rm)
		if err != nil {
			return nil, fmt.Errorf("%w: %s.%s: %w", ErrBadHandler, t.Elem(), rm.Name, err)
		}
		methods = append(methods, m)
	}
	return methods, nil
}

// fromActor reports whether m is promoted from Actor. A handler may have the name of such a method. The
// signature tells them apart, because no method of Actor takes a context first.
func fromActor(m reflect.Method) bool {
	return ofActor(m.Name) && (m.Type.NumIn() < 2 || m.Type.In(1) != contextType)
}

// dispatched returns the handlers of a Dispatcher, which is the user's code.
func dispatched(d Dispatcher, t reflect.Type) (methods []erased, err error) {
	defer func() {
		if v := recover(); v != nil {
			methods, err = nil, fmt.Errorf("%w: %s.TroupeMethods: panic: %v", ErrBadHandler, t.Elem(), v)
		}
	}()
	for i, m := range d.TroupeMethods() {
		if m == nil || reflect.ValueOf(m).IsNil() {
			return nil, fmt.Errorf("%w: %s.TroupeMethods: handler %d is nil", ErrBadHandler, t.Elem(), i+1)
		}
		if !upToDate(t, m) {
			return nil, fmt.Errorf("%w: %s.%s is not what the generated code calls: run \"troupe gen\"", ErrBadHandler, t.Elem(), m.Info().Name)
		}
		methods = append(methods, m.untyped())
	}
	return methods, nil
}

// upToDate reports whether t still has the handler for which m was generated. It is true if m is not
// generated.
func upToDate(t reflect.Type, m AnyMethod) bool {
	args, reply := m.ArgsType(), m.ReplyType()
	_, isInherited := m.(*InheritedMethod)
	isGenerated := generated(args, t, m.Info().Name+"Args") && generated(reply, t, m.Info().Name+"Reply")
	if !isGenerated && !isInherited {
		return true
	}
	handler, ok := t.MethodByName(m.Info().Name)
	if !ok || handler.Type.NumIn() != 2+args.NumField() || handler.Type.NumOut() != reply.NumField()+1 {
		return false
	}
	for i := range args.NumField() {
		ok = ok && handler.Type.In(2+i) == args.Field(i).Type
	}
	for i := range reply.NumField() {
		ok = ok && handler.Type.Out(i) == reply.Field(i).Type
	}
	return ok
}

// generated reports whether s is a struct that troupe gen writes for a handler of actor.
func generated(s, actor reflect.Type, suffix string) bool {
	if s == reflect.TypeFor[prim.Empty]() {
		return true
	}
	if s.Kind() != reflect.Struct || s.PkgPath() != actor.Elem().PkgPath() || !strings.HasSuffix(s.Name(), suffix) {
		return false
	}
	for i := range s.NumField() {
		if _, ok := s.Field(i).Tag.Lookup("troupe"); !ok {
			return false
		}
	}
	return true
}

// handlerTypes describes a handler that was found by reflection. Its argument and result structs have the
// layout that generated code declares, so both have the same encoding.
type handlerTypes struct {
	info    MethodInfo
	args    reflect.Type
	reply   reflect.Type
	results []reflect.Type // of the fields of reply
	sizing  []sizedField
	codecs  codecPair
	copies  copyPlans
}

func (m *handlerTypes) codecsOf() *codecPair { return &m.codecs }

// newHandler checks the signature of a handler:
// func(ctx context.Context, args...) (results..., error).
func newHandler(rm reflect.Method) (erased, error) {
	ft := rm.Type
	if ft.NumIn() < 2 || ft.In(1) != contextType {
		return nil, errors.New("the first parameter must be context.Context; unexport the method if it is not a handler")
	}
	if ft.NumOut() == 0 || ft.Out(ft.NumOut()-1) != errorType {
		return nil, errors.New("the last result must be error; unexport the method if it is not a handler")
	}
	var in, out []reflect.StructField
	for i := 2; i < ft.NumIn(); i++ {
		in = append(in, reflect.StructField{Name: fmt.Sprintf("A%d", i-2), Type: ft.In(i)})
	}
	for i := range ft.NumOut() - 1 {
		out = append(out, reflect.StructField{Name: fmt.Sprintf("R%d", i), Type: ft.Out(i)})
	}
	m := handlerTypes{
		info:  MethodInfo{Name: rm.Name, Number: methodNumber(rm.Name)},
		args:  reflect.StructOf(in),
		reply: reflect.StructOf(out),
	}
	for _, f := range out {
		m.results = append(m.results, f.Type)
	}
	m.sizing = sizedFields(m.args)
	m.codecs.compile(m.args, m.reply)
	plans, home := new(deepcopy.Cache), ft.In(0).Elem().PkgPath()
	m.copies = copyPlans{args: plans.For(m.args, home), reply: plans.For(m.reply, home)}
	if call := direct.For(rm.Func); call != nil {
		return newDirectMethod(m, call), nil
	}
	return &reflectMethod{handlerTypes: m, fn: rm.Func}, nil
}

func (m *handlerTypes) unencodable() error { return m.codecs.unencodable() }

func (m *handlerTypes) omitted() error { return m.codecs.omitted() }

func (m *handlerTypes) Info() *MethodInfo { return &m.info }

func (m *handlerTypes) ArgsType() reflect.Type { return m.args }

func (m *handlerTypes) ReplyType() reflect.Type { return m.reply }

func (m *handlerTypes) resultTypes() []reflect.Type { return m.results }

func (m *handlerTypes) prepare() error { return nil }

// codecPair encodes the arguments and results of one handler by reflection.
type codecPair struct {
	args, reply codec
}

// codec is a compiled wire codec, or the error of its compilation. A handler whose types cannot be encoded
// works within one node, and fails with ErrEncoding across nodes.
type codec struct {
	wire *wire.Codec
	err  error
}

// compile does nothing after compileIn.
func (p *codecPair) compile(args, reply reflect.Type) {
	if p.reply.wire == nil {
		p.compileIn(new(wire.Cache), args, reply)
	}
}

func (p *codecPair) compileIn(cache *wire.Cache, args, reply reflect.Type) {
	p.args.wire, p.args.err = cache.For(args)
	p.reply.wire, p.reply.err = cache.For(reply)
}

// unencodable returns an error if the arguments or results cannot be encoded.
func (p *codecPair) unencodable() error {
	if p.args.err != nil {
		return p.args.err
	}
	return p.reply.err
}

func (p *codecPair) omitted() error {
	if p.unencodable() != nil {
		return nil
	}
	return errors.Join(p.args.wire.Omitted, p.reply.wire.Omitted)
}

func (c *codec) append(b []byte, v reflect.Value) ([]byte, error) {
	if c.err != nil {
		return b, fmt.Errorf("%w: %w", ErrEncoding, c.err)
	}
	return c.wire.Append(b, v), nil
}

func (c *codec) parse(b []byte, v reflect.Value) error {
	if c.err != nil {
		return fmt.Errorf("%w: %w", ErrEncoding, c.err)
	}
	return c.wire.Parse(b, v)
}

// reflectMethod is the handler of a type without generated code that is called by
// reflection, because its signature has no directCall.
type reflectMethod struct {
	handlerTypes
	fn reflect.Value // func(self, ctx, args...) (results..., error)

	argsPool  sync.Pool // of *reflectStruct
	replyPool sync.Pool // of *reflectStruct
}

// reflectStruct is an argument or result struct. It keeps its reflect.Value,
// because making one from a pointer costs more than the call's bookkeeping.
// Envelopes and replies of a reflectMethod point to it.
type reflectStruct struct {
	v    reflect.Value // addressable
	data unsafe.Pointer

	// in is the argument list of fn: a place for self, ctx, and the fields of v.
	// A result struct has none.
	in  []reflect.Value
	ctx context.Context
}

func newReflectStruct(t reflect.Type) *reflectStruct {
	p := reflect.New(t)
	return &reflectStruct{v: p.Elem(), data: p.UnsafePointer()}
}

func giveStruct(pool *sync.Pool, s *reflectStruct) {
	s.v.SetZero()
	pool.Put(s)
}

func (m *reflectMethod) newArgs() *reflectStruct {
	if s, ok := m.argsPool.Get().(*reflectStruct); ok {
		return s
	}
	s := newReflectStruct(m.args)
	s.in = make([]reflect.Value, 2+m.args.NumField())
	s.in[1] = reflect.ValueOf(&s.ctx).Elem()
	for i := range s.in[2:] {
		s.in[2+i] = s.v.Field(i)
	}
	return s
}

func (m *reflectMethod) newReply() *reflectStruct {
	if s, ok := m.replyPool.Get().(*reflectStruct); ok {
		return s
	}
	return newReflectStruct(m.reply)
}

func (m *reflectMethod) emptyReply() unsafe.Pointer { return unsafe.Pointer(m.newReply()) }

func (m *reflectMethod) resultsIn(reply unsafe.Pointer) unsafe.Pointer {
	return (*reflectStruct)(reply).data
}

func (m *reflectMethod) untyped() erased { return m }

func (m *reflectMethod) putReply(p unsafe.Pointer) {
	if p != nil {
		giveStruct(&m.replyPool, (*reflectStruct)(p))
	}
}

func (m *reflectMethod) invoke(ctx context.Context, self any, e *envelope, _ *scratch) (unsafe.Pointer, error) {
	args := (*reflectStruct)(e.ptr)
	args.ctx, args.in[0] = ctx, reflect.ValueOf(self)
	var out []reflect.Value
	if m.fn.Type().IsVariadic() {
		out = m.fn.CallSlice(args.in)
	} else {
		out = m.fn.Call(args.in)
	}
	args.ctx, args.in[0] = nil, reflect.Value{}
	giveStruct(&m.argsPool, args)
	e.ptr = nil
	reply := m.newReply()
	last := len(out) - 1
	for i := range last {
		reply.v.Field(i).Set(out[i])
	}
	err, _ := out[last].Interface().(error)
	return unsafe.Pointer(reply), err
}

func (m *reflectMethod) drop(e envelope) {
	if e.ptr != nil {
		giveStruct(&m.argsPool, (*reflectStruct)(e.ptr))
	}
}

func (m *reflectMethod) payloadBytes(args unsafe.Pointer, _ uint64) int64 {
	if args == nil || len(m.sizing) == 0 {
		return 0
	}
	return payloadBytes(m.sizing, (*reflectStruct)(args).data)
}

func (m *reflectMethod) clone(e envelope) envelope {
	s := m.newArgs()
	s.v.Set((*reflectStruct)(e.ptr).v)
	e.ptr = unsafe.Pointer(s)
	return e
}

func (m *reflectMethod) encodeArgs(b []byte, e envelope) ([]byte, error) {
	return m.codecs.args.append(b, (*reflectStruct)(e.ptr).v)
}

func (m *reflectMethod) decodeArgs(b []byte) (envelope, error) {
	s := m.newArgs()
	if err := m.codecs.args.parse(b, s.v); err != nil {
		return envelope{}, fmt.Errorf("%w: %s: %w", ErrBadArguments, m.info.Name, err)
	}
	return envelope{m: m, ptr: unsafe.Pointer(s)}, nil
}

func (m *reflectMethod) decodeNext(b []byte, e *envelope, _ *argSlab) (err error) {
	*e, err = m.decodeArgs(b)
	return err
}

func (m *reflectMethod) encodeReply(b []byte, reply unsafe.Pointer) ([]byte, error) {
	return m.codecs.reply.append(b, (*reflectStruct)(reply).v)
}

func (m *reflectMethod) decodeReply(b []byte) (unsafe.Pointer, error) {
	s := m.newReply()
	err := m.codecs.reply.parse(b, s.v)
	return unsafe.Pointer(s), err
}

func (m *reflectMethod) setArgs(args []any) (envelope, error) {
	s := m.newArgs()
	if err := assignArgs(&m.info, s.v, args); err != nil {
		giveStruct(&m.argsPool, s)
		return envelope{}, err
	}
	return envelope{m: m, ptr: unsafe.Pointer(s)}, nil
}

func (m *reflectMethod) getReply(reply unsafe.Pointer, results any) error {
	return assignResults(m.info.Name, (*reflectStruct)(reply).v, results)
}

// directMethod is the handler of a type without generated code whose signature has a directCall. Its argument
// and result structs are raw memory with the layout of the types in handlerTypes. Small arguments are stored
// in the envelope, like those of a Method.
type directMethod struct {
	handlerTypes
	call   direct.Call
	size   uintptr // of the argument struct
	inline bool    // the arguments fit into envelope.words and hold no pointers
	small  bool    // the results fit into a scratch and hold no pointers
	params []directField
	out    []directField // at most one

	argsPool  sync.Pool // of *T, T being args
	replyPool sync.Pool
}

// directField is one argument or result in its struct.
type directField struct {
	kind   reflect.Kind // Invalid for named types, which have no fast path
	shape  direct.Shape
	offset uintptr
}

func newDirectMethod(types handlerTypes, call direct.Call) *directMethod {
	m := &directMethod{handlerTypes: types, call: call, size: types.args.Size()}
	m.inline = m.size <= inlineBytes && !hasPointers(types.args)
	m.small = types.reply.Size() <= unsafe.Sizeof(scratch{}) && !hasPointers(types.reply)
	m.params, m.out = directFields(types.args), directFields(types.reply)
	return m
}

func directFields(t reflect.Type) []directField {
	fields := make([]directField, t.NumField())
	for i := range fields {
		f := t.Field(i)
		fields[i] = directField{shape: direct.ShapeOf(f.Type), offset: f.Offset}
		if f.Type.PkgPath() == "" {
			fields[i].kind = f.Type.Kind()
		}
	}
	return fields
}

func (m *directMethod) newArgs() unsafe.Pointer { return takeMemory(&m.argsPool, m.args) }

func (m *directMethod) emptyReply() unsafe.Pointer { return takeMemory(&m.replyPool, m.reply) }

func (m *directMethod) resultsIn(reply unsafe.Pointer) unsafe.Pointer { return reply }

func takeMemory(pool *sync.Pool, t reflect.Type) unsafe.Pointer {
	if p, ok := pool.Get().(unsafe.Pointer); ok {
		return p
	}
	return reflect.New(t).UnsafePointer()
}

func giveMemory(pool *sync.Pool, fields []directField, p unsafe.Pointer) {
	for _, f := range fields {
		switch at := unsafe.Add(p, f.offset); f.shape {
		case direct.String:
			*(*string)(at) = ""
		case direct.Pointer:
			*(*unsafe.Pointer)(at) = nil
		case direct.Slice:
			*(*[]byte)(at) = nil
		}
	}
	pool.Put(p)
}

func (m *directMethod) invoke(ctx context.Context, self any, e *envelope, room *scratch) (unsafe.Pointer, error) {
	args := e.ptr
	if args == nil {
		args = unsafe.Pointer(&e.words)
	}
	var reply unsafe.Pointer
	at := unsafe.Pointer(room)
	if room == nil || !m.small {
		reply = m.emptyReply()
		at = reply
	}
	err := m.call(ctx, reflect.ValueOf(self).UnsafePointer(), args, at)
	if e.ptr != nil {
		giveMemory(&m.argsPool, m.params, e.ptr)
		e.ptr = nil
	}
	return reply, err
}

func (m *directMethod) drop(e envelope) {
	if e.ptr != nil {
		giveMemory(&m.argsPool, m.params, e.ptr)
	}
}

func (m *directMethod) untyped() erased { return m }

func (m *directMethod) putReply(reply unsafe.Pointer) {
	if reply != nil {
		giveMemory(&m.replyPool, m.out, reply)
	}
}

func (m *directMethod) payloadBytes(args unsafe.Pointer, _ uint64) int64 {
	return payloadBytes(m.sizing, args)
}

func (m *directMethod) argsAt(p unsafe.Pointer) reflect.Value { return reflect.NewAt(m.args, p).Elem() }

func (m *directMethod) replyAt(p unsafe.Pointer) reflect.Value {
	return reflect.NewAt(m.reply, p).Elem()
}

// packed returns an envelope with the arguments at p, and takes ownership of p.
func (m *directMethod) packed(p unsafe.Pointer) envelope {
	e := envelope{m: m, ptr: p}
	if m.inline {
		copy(unsafe.Slice((*byte)(unsafe.Pointer(&e.words)), m.size), unsafe.Slice((*byte)(p), m.size))
		e.ptr = nil
		giveMemory(&m.argsPool, m.params, p)
	}
	return e
}

// unpacked returns the arguments of e in memory that the caller must release. It copies inline arguments,
// because a pointer into e would move e to the heap.
func (m *directMethod) unpacked(e envelope) unsafe.Pointer {
	p := m.newArgs()
	if m.inline {
		copy(unsafe.Slice((*byte)(p), m.size), unsafe.Slice((*byte)(unsafe.Pointer(&e.words)), m.size))
	} else {
		m.argsAt(p).Set(m.argsAt(e.ptr))
	}
	return p
}

func (m *directMethod) clone(e envelope) envelope {
	if e.ptr != nil {
		e.ptr = m.unpacked(e)
	}
	return e
}

func (m *directMethod) encodeArgs(b []byte, e envelope) ([]byte, error) {
	if e.ptr != nil {
		return m.codecs.args.append(b, m.argsAt(e.ptr))
	}
	p := m.unpacked(e)
	b, err := m.codecs.args.append(b, m.argsAt(p))
	giveMemory(&m.argsPool, m.params, p)
	return b, err
}

func (m *directMethod) decodeArgs(b []byte) (envelope, error) {
	p := m.newArgs()
	if err := m.codecs.args.parse(b, m.argsAt(p)); err != nil {
		return envelope{}, fmt.Errorf("%w: %s: %w", ErrBadArguments, m.info.Name, err)
	}
	return m.packed(p), nil
}

func (m *directMethod) decodeNext(b []byte, e *envelope, _ *argSlab) (err error) {
	*e, err = m.decodeArgs(b)
	return err
}

func (m *directMethod) encodeReply(b []byte, reply unsafe.Pointer) ([]byte, error) {
	return m.codecs.reply.append(b, m.replyAt(reply))
}

func (m *directMethod) decodeReply(b []byte) (unsafe.Pointer, error) {
	p := m.emptyReply()
	err := m.codecs.reply.parse(b, m.replyAt(p))
	return p, err
}

func (m *directMethod) setArgs(args []any) (envelope, error) {
	if m.inline && len(args) == len(m.params) {
		e := envelope{m: m}
		if m.setInline(&e, args) {
			return e, nil
		}
	}
	p := m.newArgs()
	if err := assignArgs(&m.info, m.argsAt(p), args); err != nil {
		giveMemory(&m.argsPool, m.params, p)
		return envelope{}, err
	}
	return m.packed(p), nil
}

// setInline is the fast path for arguments that have exactly the parameters' types. It stores them in e, or
// reports false if the general conversion is needed.
func (m *directMethod) setInline(e *envelope, args []any) bool {
	for i, f := range m.params {
		at := unsafe.Add(unsafe.Pointer(&e.words), f.offset)
		ok := false
		switch arg := args[i].(type) {
		case bool:
			if ok = f.kind == reflect.Bool; ok {
				*(*bool)(at) = arg
			}
		case int:
			if ok = f.kind == reflect.Int; ok {
				*(*int)(at) = arg
			}
		case int32:
			if ok = f.kind == reflect.Int32; ok {
				*(*int32)(at) = arg
			}
		case int64:
			if ok = f.kind == reflect.Int64; ok {
				*(*int64)(at) = arg
			}
		case uint32:
			if ok = f.kind == reflect.Uint32; ok {
				*(*uint32)(at) = arg
			}
		case uint64:
			if ok = f.kind == reflect.Uint64; ok {
				*(*uint64)(at) = arg
			}
		case float64:
			if ok = f.kind == reflect.Float64; ok {
				*(*float64)(at) = arg
			}
		}
		if !ok {
			return false
		}
	}
	return true
}

func (m *directMethod) getReply(reply unsafe.Pointer, results any) error {
	if len(m.out) == 1 && copyResult(results, m.out[0].kind, reply) {
		return nil
	}
	return assignResults(m.info.Name, m.replyAt(reply), results)
}

// copyResult is the fast path for a pointer to exactly the result's type. It stores the result there, or
// reports false if the general conversion is needed.
func copyResult(pointer any, k reflect.Kind, result unsafe.Pointer) (ok bool) {
	switch p := pointer.(type) {
	case *bool:
		if ok = k == reflect.Bool; ok {
			*p = *(*bool)(result)
		}
	case *int:
		if ok = k == reflect.Int; ok {
			*p = *(*int)(result)
		}
	case *int32:
		if ok = k == reflect.Int32; ok {
			*p = *(*int32)(result)
		}
	case *int64:
		if ok = k == reflect.Int64; ok {
			*p = *(*int64)(result)
		}
	case *uint32:
		if ok = k == reflect.Uint32; ok {
			*p = *(*uint32)(result)
		}
	case *uint64:
		if ok = k == reflect.Uint64; ok {
			*p = *(*uint64)(result)
		}
	case *float64:
		if ok = k == reflect.Float64; ok {
			*p = *(*float64)(result)
		}
	case *string:
		if ok = k == reflect.String; ok {
			*p = *(*string)(result)
		}
	}
	return ok
}
