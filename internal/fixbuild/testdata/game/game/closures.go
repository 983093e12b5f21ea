package game

// Closures that exist before a fix, and into which the compiler has put cost.

func cost(n int64) int64 { return n * 3 }

// Shop is also compiled into its callers, which have copies of the closure.
func Shop(tax int64) func(int64) int64 {
	return func(n int64) int64 { return cost(n) + tax }
}

func Branch() func(int64) int64 { return Shop(2) }

//go:noinline
func Nested(a int64) func(int64) func() int64 {
	return func(b int64) func() int64 {
		return func() int64 { return cost(a) + b }
	}
}

//go:noinline
func (w *Wolf) Upkeep() func() int64 {
	var days int64
	return func() int64 { days = 2; return days * cost(w.HP) }
}

//go:noinline
func InLoop() (all []func() int64) {
	for n := range Pairs {
		all = append(all, func() int64 { return cost(n) })
	}
	return all
}

// Obsolete is compiled into its only caller.
func Obsolete() func() int64 { return func() int64 { return cost(0) } }

func Free() func() int64 { return Obsolete() }

// Closures and wrappers that capture no variable, in functions that get new code.

//go:noinline
func Rule() func(int64) int64 {
	return func(n int64) int64 { return n + 40 }
}

func Filter() func(int64) bool {
	return func(n int64) bool { return n > 40 }
}

var noted int64

func note(n int64) { noted = n }

//go:noinline
func deferred() { defer note(1) }

func Noted() int64 {
	deferred()
	return noted
}
