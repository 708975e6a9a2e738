package wire

import "bytes"

// span is the place of one reply in Output.Buf.
type span struct{ from, to int }

// MarkWithdrawable lets Withdraw replace the last reply, which begins at from, until that reply is released.
func (o *Output) MarkWithdrawable(from int) {
	if from < len(o.Buf) { // a client may have turned its replies off
		o.withdrawable = append(o.withdrawable, span{from, len(o.Buf)})
	}
}

// Withdraw puts a text in the place of each withdrawable reply, and returns how many those were. It removes the marks of Advance.
func (p *Pool) Withdraw(o *Output, text []byte) (replies int) {
	spans := o.withdrawable
	o.withdrawable, o.marks = spans[:0], o.marks[:0]
	if len(spans) == 0 {
		return 0
	}
	first := spans[0].from
	old := bytes.Clone(o.Buf[first:])
	o.Buf = o.Buf[:first]
	loan, keptLoans := 0, 0
	// passLoans goes through the loans in front of a place in the old buffer, and ends them or moves them by so many bytes.
	passLoans := func(before int, ends bool, by int) {
		for ; loan < len(o.Loans) && o.Loans[loan].At < before; loan++ {
			if ends {
				o.Kept = max(0, o.Kept-p.endLoan(&o.Loans[loan]))
				continue
			}
			o.Loans[keptLoans] = o.Loans[loan]
			o.Loans[keptLoans].At += by
			keptLoans++
		}
	}
	keep := func(from, to int) {
		passLoans(to, false, len(o.Buf)-from)
		o.Buf = append(o.Buf, old[from-first:to-first]...)
	}
	next := first
	for _, s := range spans {
		keep(next, s.from)
		passLoans(s.to, true, 0)
		o.Buf, next = append(o.Buf, text...), s.to
	}
	keep(next, first+len(old))
	o.forgetLoans(keptLoans, len(o.Loans))
	return len(spans)
}
