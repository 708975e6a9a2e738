package command

// container is the name of the command whose subcommand the call is, in upper case.
func (c *Call) container() string {
	if parent := c.Spec.Parent(); parent != nil {
		return upper(parent.Name)
	}
	return upper(c.Spec.Name)
}

// ReplyHelp answers the HELP subcommand of a container.
func (c *Call) ReplyHelp(lines ...string) {
	c.Out.Array(len(lines) + 3)
	c.Out.Simple(c.container() + " <subcommand> [<arg> [value] [opt] ...]. Subcommands are:")
	for _, l := range lines {
		c.Out.Simple(l)
	}
	c.Out.Simple("HELP")
	c.Out.Simple("    Prints this help.")
}

// FailSubcommand replies that the container has no such subcommand, or that the subcommand does not take
// these arguments.
func (c *Call) FailSubcommand() {
	c.Fail(ReplyError("ERR unknown subcommand or wrong number of arguments for '" +
		string(quoted(c.Args[1], maxQuoted)) + "'. Try " + c.container() + " HELP."))
}

// FailArity replies that the command does not take so many arguments.
func (c *Call) FailArity() { c.Fail(errArity(c.Spec.FullName())) }
