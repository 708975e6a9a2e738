package commanddoc

import "github.com/lockstep-db/lockstep/server/data/command"

func migrateDocs() map[string]command.Doc {
	empty := command.Token("").Named("empty_string")
	return map[string]command.Doc{
		"migrate": {Since: "2.6.0", Complexity: "O(N) for N bytes of values",
			Summary: "Moves keys to another server",
			Tips:    tipNondeterministic,
			History: []command.Change{
				{Since: "3.0.0", What: "Options `COPY` and `REPLACE`."}, {Since: "3.0.6", What: "Option `KEYS`."},
				{Since: "4.0.7", What: "Option `AUTH`."}, {Since: "6.0.0", What: "Option `AUTH2`."},
			},
			Args: []command.Arg{
				text("host"), integer("port"), command.OneOf("key_or_empty_string", command.Key(), empty),
				integer("destination-db"), integer("timeout"),
				command.Token("COPY").From("3.0.0").Opt(), command.Token("REPLACE").From("3.0.0").Opt(),
				command.OneOf("authentication", text("password").After("AUTH").From("4.0.7").Opt(),
					command.Block("username_password", text("username"), text("password")).After("AUTH2").From("6.0.0").Opt()).Opt(),
				command.Key().In(1).After("KEYS").From("3.0.6").Opt().Many(),
			}},
	}
}
