package config

import (
	"strings"
)

// Parse reads the text of a configuration file that the instances of a cluster share.
func Parse(file string) (*Config, error) {
	// Each instance gets its name on the command line.
	return Load([]string{"-", "--lockstep-instance-name", "any"}, strings.NewReader(file))
}

// Values returns every directive that CONFIG GET knows, by its name and not its alias.
func (c *Config) Values() map[string]string {
	values := make(map[string]string, len(directives))
	for _, d := range directives {
		if !d.has(fileOnly) {
			values[d.name] = d.get(c)
		}
	}
	return values
}

// Mutable reports whether CONFIG SET can change a directive.
func Mutable(name string) bool {
	d := byName[strings.ToLower(name)]
	return d != nil && !d.has(immutable|fileOnly)
}
