package lua

import "math"

// registers is the stack from the base of a frame on. It has more values than a byte can
// count, so that no index needs a check; a function uses only the first proto.stack of them.
type registers [window]Value

// window includes the three registers that a loop uses behind the one that it names.
const window = constant + 3

// newStack makes a stack with spare capacity for the registers of a frame at its very end.
func newStack(size int) []Value { return make([]Value, size, size+window) }

// registers returns those of a frame. They are valid until the stack grows.
func (t *Thread) registers(base int) *registers {
	return (*registers)(t.stack[base : base+window])
}

// rk is an operand that is a register or a constant.
func (r *registers) rk(p *proto, x int) Value {
	if uint(x) < constant {
		return r[x]
	}
	return p.k[x-constant]
}

// store sets a register after a call, which may have moved the stack.
func (t *Thread) store(reg uint8, v Value) { t.stack[t.ci.base+int(reg)] = v }

// branch returns where to go on when the jump at pc is taken or skipped.
func branch(code []instruction, pc int, taken bool) int {
	if taken {
		pc += int(code[pc].c)
	}
	return pc + 1
}

// setNumber writes no pointer where a number replaces another.
func (v *Value) setNumber(n float64) {
	v.n = n
	if v.o != &numberTag {
		v.o = &numberTag
	}
}

// modulo is a % b where the quotient is above zero. There, cutting off the fraction does the same
// as math.Floor, which may be a call.
func modulo(a, b float64) (n float64, ok bool) {
	q := a / b
	return a - float64(float64(int64(q))*b), q > 0 && q < 1<<62
}

// plainlyDiffer reports whether the lengths or the last bytes of two texts differ.
func plainlyDiffer(a, b string) bool {
	return len(a) != len(b) || a != "" && a[len(a)-1] != b[len(a)-1]
}

// execute runs the Lua function on top until its frame, which is marked fresh, has
// returned. It reports whether the thread has yielded instead.
//
// It is one function, and longer than others, because the state of a running
// function has to stay in registers of the processor. Go keeps none of them across a call, and
// if a single case needed p, regs or pc after one, every instruction would pay for saving them.
// So a case ends in one of three ways: it has called nothing that is not inlined, and continues;
// it stores pc, calls, and goes to enter; or it leaves the instruction to step. Calls and
// returns that know the next function without a look at the frame go to run.
func (t *Thread) execute() (yield bool) { //nolint:gocyclo // an instruction loop
enter:
	p, regs, pc := t.ci.fn.proto, t.registers(t.ci.base), t.ci.pc
run:
	code := p.code
	_ = regs[0] // one check for nil, instead of one in every case
	for {
		i := &code[pc]
		pc++
		switch i.op {
		case opMove:
			regs[i.a] = regs[uint8(i.b)]
			continue
		case opLoadK:
			regs[i.a] = p.k[i.c]
			continue
		case opLoadBool:
			regs[i.a] = Bool(i.b != 0)
			continue
		case opGetCell:
			regs[i.a] = t.ci.cells[i.c].v
			continue
		case opSetCell:
			t.ci.cells[i.c].v = regs.rk(p, int(i.b))
			continue
		case opGetUp:
			regs[i.a] = t.ci.fn.up[i.c].v
			continue
		case opSetUp:
			t.ci.fn.up[i.c].v = regs.rk(p, int(i.b))
			continue

		case opGetGlobal:
			if v := t.ci.fn.env.identical(p.k[i.c].o); v != nil {
				regs[i.a] = *v
				continue
			}
		case opGetField:
			if table := regs[uint8(i.b)].Table(); table != nil {
				key := p.k[i.c].o
				if v := table.identical(key); v != nil {
					regs[i.a] = *v
					continue
				}
				if table.meta == nil && table.lacks(key) {
					regs[i.a] = Nil
					continue
				}
			}
		case opGetIndex:
			if table := regs[uint8(i.b)].Table(); table != nil {
				key := regs.rk(p, int(i.c))
				v := table.element(key)
				if key.IsString() {
					v = table.identical(key.o)
				}
				if v != nil && v.o != nil {
					regs[i.a] = *v
					continue
				}
				if table.meta == nil {
					t.ci.pc = pc
					to := &regs[i.a]
					*to = table.Get(key)
					goto enter
				}
			}
		case opSelf:
			if of := regs[uint8(i.b)]; of.IsString() && t.l.stringMeta != nil {
				if methods := t.l.stringMeta.identical(eventNames[evIndex]); methods != nil && methods.Table() != nil {
					if v := methods.o.t.identical(p.k[i.c-constant].o); v != nil {
						regs[i.a], regs[i.a+1] = *v, of
						continue
					}
				}
			}
		case opSetIndex:
			if table := regs[i.a].Table(); table != nil && table.meta == nil && !table.readonly {
				key := regs.rk(p, int(i.b))
				v := table.element(key)
				if key.IsString() {
					v = table.identical(key.o)
				}
				if v != nil {
					*v = regs.rk(p, int(i.c))
					continue
				}
				t.slowly(p, pc)
				t.rawSet(table, key, regs.rk(p, int(i.c)))
				goto enter
			}

		case opAdd:
			if a, b := &regs[uint8(i.b)], &regs[uint8(i.c)]; a.IsNumber() && b.IsNumber() {
				regs[i.a].setNumber(a.n + b.n)
				continue
			}
		case opSub:
			if a, b := &regs[uint8(i.b)], &regs[uint8(i.c)]; a.IsNumber() && b.IsNumber() {
				regs[i.a].setNumber(a.n - b.n)
				continue
			}
		case opMul:
			if a, b := &regs[uint8(i.b)], &regs[uint8(i.c)]; a.IsNumber() && b.IsNumber() {
				regs[i.a].setNumber(a.n * b.n)
				continue
			}
		case opDiv:
			if a, b := &regs[uint8(i.b)], &regs[uint8(i.c)]; a.IsNumber() && b.IsNumber() {
				regs[i.a].setNumber(a.n / b.n)
				continue
			}
		case opMod:
			if a, b := &regs[uint8(i.b)], &regs[uint8(i.c)]; a.IsNumber() && b.IsNumber() {
				if n, ok := modulo(a.n, b.n); ok {
					regs[i.a].setNumber(n)
					continue
				}
			}
		case opAddK:
			if a := &regs[uint8(i.b)]; a.IsNumber() {
				regs[i.a].setNumber(a.n + i.n)
				continue
			}
		case opSubK:
			if a := &regs[uint8(i.b)]; a.IsNumber() {
				regs[i.a].setNumber(a.n - i.n)
				continue
			}
		case opMulK:
			if a := &regs[uint8(i.b)]; a.IsNumber() {
				regs[i.a].setNumber(a.n * i.n)
				continue
			}
		case opDivK:
			if a := &regs[uint8(i.b)]; a.IsNumber() {
				regs[i.a].setNumber(a.n / i.n)
				continue
			}
		case opModK:
			if a := &regs[uint8(i.b)]; a.IsNumber() {
				if n, ok := modulo(a.n, i.n); ok {
					regs[i.a].setNumber(n)
					continue
				}
			}
		case opUnm:
			if a := regs.rk(p, int(i.b)); a.IsNumber() {
				regs[i.a] = Number(-a.n)
				continue
			}
		case opNot:
			regs[i.a] = Bool(!regs.rk(p, int(i.b)).Truth())
			continue
		case opLen:
			if a := regs.rk(p, int(i.b)); a.IsString() {
				regs[i.a] = Number(float64(len(a.o.s)))
				continue
			} else if table := a.Table(); table != nil {
				t.ci.pc = pc
				to := &regs[i.a]
				to.setNumber(float64(table.Len()))
				goto enter
			}

		case opJump:
			pc += int(i.c)
			continue
		case opLoop:
			if t.l.fuel--; t.l.fuel > 0 {
				pc += int(i.c)
				continue
			}
		case opEq:
			a, b := regs.rk(p, int(i.b)), regs.rk(p, int(i.c))
			// Can it be told without comparing texts or asking a metamethod?
			if a.o == b.o || a.Kind() != b.Kind() || plainlyDiffer(a.o.s, b.o.s) {
				pc = branch(code, pc, (a == b) == (i.a != 0))
				continue
			}
		case opLt:
			if a, b := &regs[uint8(i.b)], &regs[uint8(i.c)]; a.IsNumber() && b.IsNumber() {
				pc = branch(code, pc, (a.n < b.n) == (i.a != 0))
				continue
			}
		case opLe:
			if a, b := &regs[uint8(i.b)], &regs[uint8(i.c)]; a.IsNumber() && b.IsNumber() {
				pc = branch(code, pc, (a.n <= b.n) == (i.a != 0))
				continue
			}
		case opLtK:
			if a := &regs[uint8(i.b)]; a.IsNumber() {
				pc = branch(code, pc, (a.n < i.n) == (i.a != 0))
				continue
			}
		case opLeK:
			if a := &regs[uint8(i.b)]; a.IsNumber() {
				pc = branch(code, pc, (a.n <= i.n) == (i.a != 0))
				continue
			}
		case opGtK:
			if a := &regs[uint8(i.b)]; a.IsNumber() {
				pc = branch(code, pc, (a.n > i.n) == (i.a != 0))
				continue
			}
		case opGeK:
			if a := &regs[uint8(i.b)]; a.IsNumber() {
				pc = branch(code, pc, (a.n >= i.n) == (i.a != 0))
				continue
			}
		case opTest:
			pc = branch(code, pc, regs[uint8(i.b)].Truth() == (i.a != 0))
			continue

		case opCall:
			t.ci.pc = pc
			f, ci, at := regs[i.a].Function(), t.ci.next, t.ci.base+int(i.a)
			if f == nil || ci == nil || i.b == 0 || t.l.fuel <= 1 || t.depth >= maxCalls {
				break
			}
			ci.fn, ci.at, ci.want, ci.fresh, ci.pc = f, at, int(i.c)-1, false, 0
			callee := f.proto
			if callee == nil {
				t.l.fuel--
				if t.callNative(ci, int(i.b)-1) == yielded {
					return true
				}
				goto enter
			}
			// Is the frame ready as it is, with nothing for precall to move or allocate?
			if end := at + 1 + callee.stack; !callee.vararg && callee.cells == 0 && int(i.b) > callee.params && end <= len(t.stack) {
				t.l.fuel--
				ci.base = at + 1
				t.ci, t.high = ci, max(t.high, end)
				t.depth++
				p, regs, pc = callee, t.registers(at+1), 0
				goto run
			}
		case opReturn:
			ci := t.ci
			if i.b == 2 && ci.want == 1 {
				caller := ci.prev
				t.stack[ci.at], t.ci = regs[i.a], caller
				t.depth--
				if ci.fresh {
					t.top = ci.at + 1
					return false
				}
				p, regs, pc = caller.fn.proto, t.registers(caller.base), caller.pc
				goto run
			}
			from, n := ci.base+int(i.a), int(i.b)-1
			if n < 0 {
				n = t.top - from
			}
			if t.leave(ci, from, n); ci.fresh {
				return false
			}
			goto enter

		case opForLoop:
			loop := (*[4]Value)(regs[i.a:])
			limit, step := loop[1].n, loop[2].n
			if n := loop[0].n + step; step > 0 && n <= limit || step <= 0 && limit <= n {
				loop[0].n = n
				loop[3].setNumber(n)
				pc += int(i.c)
				if t.l.fuel--; t.l.fuel <= 0 {
					t.interruptAt(pc)
					goto enter
				}
			}
			continue
		case opTForCall:
			t.ci.pc = pc
			if t.iterate(int(i.a), int(i.c)) {
				return true
			}
			goto enter
		case opTForLoop:
			if v := regs[i.a+3]; v.o != nil {
				regs[i.a+2] = v
				pc += int(i.c)
				if t.l.fuel--; t.l.fuel <= 0 {
					t.interruptAt(pc)
					goto enter
				}
			}
			continue
		}
		if t.step(p, regs, pc) {
			return true
		}
		goto enter
	}
}

// slowly prepares for an instruction that may call a function: it stores the position in
// the frame, and moves the top of the stack above the frame's registers.
func (t *Thread) slowly(p *proto, pc int) {
	t.ci.pc = pc
	t.top = t.ci.base + p.stack
	t.high = max(t.high, t.top)
}

// interruptAt is interrupt between two instructions.
func (t *Thread) interruptAt(pc int) {
	t.slowly(t.ci.fn.proto, pc)
	t.interrupt()
}

// step executes the instruction before pc, for which execute has no short way. It reports
// whether the thread has yielded.
func (t *Thread) step(p *proto, regs *registers, pc int) (yield bool) { //nolint:gocyclo // a case for each instruction
	ci, i := t.ci, &p.code[pc-1]
	a, b, c := int(i.a), int(i.b), int(i.c)
	open := t.top - (ci.base + a + 1) // the values behind R[a], when b says "up to the top"
	t.slowly(p, pc)
	switch i.op {
	case opLoadNil:
		clear(regs[a : b+1])
	case opNewCell:
		ci.cells[c] = &cell{regs[a]}
	case opGetGlobal:
		t.store(i.a, t.field(ci.fn.env.Value(), p.k[c], -1))
	case opSetGlobal:
		t.setIndex(ci.fn.env.Value(), p.k[c], regs.rk(p, b), -1)
	case opGetField:
		t.store(i.a, t.field(regs[b], p.k[c], b))
	case opGetIndex:
		t.store(i.a, t.index(regs[b], regs.rk(p, c), b))
	case opSetIndex:
		t.setIndex(regs[a], regs.rk(p, b), regs.rk(p, c), a)
	case opNewTable:
		regs[a] = t.l.NewTable(b, c).Value()
	case opSelf:
		of := regs[b]
		t.store(i.a, t.field(of, regs.rk(p, c), b))
		t.store(i.a+1, of)
	case opAdd, opSub, opMul, opDiv, opMod, opPow:
		t.store(i.a, t.arith(i.op, regs[b], regs[c], b, c))
	case opAddK, opSubK, opMulK, opDivK, opModK, opPowK:
		t.store(i.a, t.arith(i.op-opAddK+opAdd, regs[b], Number(i.n), b, -1))
	case opUnm:
		t.store(i.a, t.arith(opUnm, regs.rk(p, b), regs.rk(p, b), b, b))
	case opLen:
		t.store(i.a, t.length(regs.rk(p, b), b))
	case opConcat:
		t.store(i.a, t.concat(ci.base, b, c))
	case opLoop:
		t.interrupt() // where the loop is, before it begins anew
		ci.pc += c
	case opEq:
		ci.pc = branch(p.code, pc, t.equals(regs.rk(p, b), regs.rk(p, c)) == (a != 0))
	case opLt:
		ci.pc = branch(p.code, pc, t.less(regs[b], regs[c]) == (a != 0))
	case opLe:
		ci.pc = branch(p.code, pc, t.lessEqual(regs[b], regs[c]) == (a != 0))
	case opLtK, opLeK:
		t.less(regs[b], Number(i.n)) // fails: only a number can be compared with one
	case opGtK, opGeK:
		t.less(Number(i.n), regs[b]) // likewise
	case opCall, opTail:
		if b > 0 {
			open = b - 1
		}
		t.Spend(1)
		if i.op == opTail {
			return t.tailCall(ci.base+a, open)
		}
		return t.precall(ci.base+a, open, c-1) == yielded
	case opForPrep:
		t.prepareLoop(regs[a : a+3])
		ci.pc += c
	case opSetList:
		if b > 0 {
			open = b
		}
		regs[a].o.t.setList(c, t.stack[ci.base+a+1:][:open])
	case opClosure:
		regs[a] = t.newClosure(ci, p.protos[c]).Value()
	case opVararg:
		t.copyVarargs(ci.base+a, b-1)
	}
	return false
}

// field is index for a key that is a constant string. The table takes the constant in the place
// of an equal key, so that Table.identical finds it the next time.
func (t *Thread) field(of, key Value, reg int) Value {
	table := of.Table()
	if of.IsString() {
		table = t.l.stringMeta.event(evIndex).Table()
	}
	if table != nil {
		if n := table.findString(key.o); n != nil && n.val.o != nil {
			n.key = key
			return n.val
		}
	}
	return t.index(of, key, reg)
}

// tailCall begins the call in a function's last statement, and reports whether it has yielded.
func (t *Thread) tailCall(at, nargs int) (yield bool) {
	if f := t.stack[at].Function(); f != nil && f.proto != nil {
		t.replaceFrame(t.ci, at, nargs)
		return false
	}
	return t.precall(at, nargs, -1) == yielded // the return that follows does the rest
}

// copyVarargs copies n of the further arguments to a stack index; -1: all.
func (t *Thread) copyVarargs(at, n int) {
	ci := t.ci
	if n < 0 {
		n = ci.extra
		t.grow(at + n)
		t.top = at + n
	}
	to := t.stack[at : at+n]
	clear(to[copy(to, t.stack[ci.base-ci.extra:ci.base]):])
}

// iterate asks the iterator in a register for the next values, and reports whether it has yielded.
func (t *Thread) iterate(reg, want int) (yield bool) {
	at := t.ci.base + reg
	r := t.stack[at : at+6]
	if want <= 2 && t.l.stepOverTable(r) {
		return false
	}
	r[3], r[4], r[5] = r[0], r[1], r[2]
	return t.precall(at+3, 2, want) == yielded
}

// stepOverTable does the work of the iterators of ipairs and pairs, without a call. It returns
// false when the loop has another iterator. r is the iterator, the table, the present key, and
// room for the next key and value.
func (l *State) stepOverTable(r []Value) bool {
	table, f := r[1].Table(), r[0].Function()
	switch {
	case table == nil:
	case f == l.ipairsStep && r[2].o == &numberTag:
		i := int(r[2].n) + 1
		v := table.GetInt(i)
		if v.o == nil {
			r[3] = Nil
			return true
		}
		r[3], r[4] = Number(float64(i)), v
		return true
	case f == l.pairsStep && f != nil:
		k, v, ok := table.Next(r[2])
		if !ok {
			return false // the call says what is wrong
		}
		r[3], r[4] = k, v
		return true
	}
	return false
}

// replaceFrame reuses the frame of a function for the call in its last statement.
func (t *Thread) replaceFrame(ci *frame, at, nargs int) {
	copy(t.stack[ci.at:], t.stack[at:at+nargs+1])
	want, fresh, to := ci.want, ci.fresh, ci.at
	t.ci = ci.prev
	t.depth--
	t.precall(to, nargs, want)
	t.ci.fresh = fresh
}

// prepareLoop checks what a numeric loop counts with: from, limit, step.
func (t *Thread) prepareLoop(r []Value) {
	for i, what := range [...]string{"initial value", "limit", "step"} {
		n, ok := t.toNumber(r[i])
		if !ok {
			t.fail("'for' %s must be a number", what)
		}
		r[i] = Number(n)
	}
	r[0].n -= r[2].n
}

func (t *Thread) newClosure(ci *frame, p *proto) *Function {
	t.l.charge(120 + 8*len(p.ups))
	f := t.l.closure(p, ci.fn.env)
	if len(p.ups) > 0 {
		f.up = make([]*cell, len(p.ups))
		for i := range p.ups {
			if v := p.ups[i].local; v != nil {
				f.up[i] = ci.cells[v.cell]
			} else {
				f.up[i] = ci.fn.up[p.ups[i].index]
			}
		}
	}
	return f
}

// setList sets elements from done+1 on.
func (t *Table) setList(done int, values []Value) {
	if need := done + len(values); need > len(t.arr) {
		if done >= math.MaxUint16 { // the instruction that made the table could not say how many are to come
			need = max(need, 2*done)
		}
		t.resize(need, t.hashed())
	}
	copy(t.arr[done:], values)
}

// hashed is the room that the hash must keep when the array is resized.
func (t *Table) hashed() int {
	if len(t.nodes) == 0 {
		return 0
	}
	return min(len(t.nodes), math.MaxInt32)
}
