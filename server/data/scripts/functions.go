package scripts

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/lockstep-db/lockstep/server/data/script"
)

// Functions are the libraries that FUNCTION LOAD has loaded.
type Functions struct {
	NewEngine func() *script.Engine
	Loading   func() // is called before a library's code runs

	engine    *script.Engine              // nil until the first library is loaded
	libraries map[string]*script.Library  // by name
	byName    map[string]*script.Function // by name in lower case, because FCALL ignores case
}

// Find returns the function of a name, in whichever case it is spelled; nil: there is
// none.
func (f *Functions) Find(name []byte) *script.Function {
	if fn := f.byName[string(name)]; fn != nil {
		return fn
	}
	return f.byName[strings.ToLower(string(name))]
}

// Engine is the machine in which the functions run.
func (f *Functions) Engine() *script.Engine { return f.engine }

// Libraries is how many there are.
func (f *Functions) Libraries() int { return len(f.libraries) }

// Count is the number of functions in all libraries.
func (f *Functions) Count() int {
	n := 0
	for _, lib := range f.libraries {
		n += len(lib.Functions)
	}
	return n
}

// Sources returns the libraries as snapshots contain them, by name. Callers must not modify the
// bytes.
func (f *Functions) Sources() [][]byte {
	all := make([][]byte, 0, len(f.libraries))
	for _, name := range slices.Sorted(maps.Keys(f.libraries)) {
		all = append(all, []byte(f.libraries[name].Source))
	}
	return all
}

// Load compiles a library and makes its functions callable. With replace, it replaces a library
// of the same name; without, that is an error.
func (f *Functions) Load(code []byte, replace bool) error {
	lib, err := f.compile(string(code))
	if err != nil {
		return err
	}
	return f.admit([]*script.Library{lib}, replace)
}

// Errors about libraries have Redis' texts, because clients see them unchanged.
var (
	errNoMetadata      = errors.New("Missing library metadata")                                       //nolint:staticcheck // see above
	errInvalidMetadata = errors.New("Invalid library metadata")                                       //nolint:staticcheck // see above
	errNamedTwice      = errors.New("Invalid metadata value, name argument was given multiple times") //nolint:staticcheck // see above
	errNoLibraryName   = errors.New("Library name was not given")                                     //nolint:staticcheck // see above
	errLibraryName     = errors.New(script.ErrName)
)

// libraryName reads the first line of a library: #!lua name=NAME.
func libraryName(code string) (name string, err error) {
	if !strings.HasPrefix(code, "#!") {
		return "", errNoMetadata
	}
	words, _, ok := shebangWords(code)
	if !ok {
		return "", errInvalidMetadata
	}
	const key = "name="
	named := false
	for _, word := range words[1:] {
		switch {
		case len(word) < len(key) || !strings.EqualFold(word[:len(key)], key):
			return "", fmt.Errorf("Invalid metadata value given: %s", word) //nolint:staticcheck // Redis' text
		case named:
			return "", errNamedTwice
		}
		name, named = word[len(key):], true
	}
	switch {
	case !named:
		return "", errNoLibraryName
	case !script.ValidName(name):
		return "", errLibraryName
	case !strings.EqualFold(words[0], "#!lua"):
		return "", fmt.Errorf("Engine '%s' not found", words[0][len("#!"):]) //nolint:staticcheck // Redis' text
	}
	return name, nil
}

// compile makes a library that is not callable yet.
func (f *Functions) compile(code string) (*script.Library, error) {
	name, err := libraryName(code)
	if err != nil {
		return nil, err
	}
	if f.engine == nil {
		f.engine = f.NewEngine()
	}
	f.Loading()
	return f.engine.LoadLibrary(name, code)
}

// prepare is compile for FUNCTION LOAD, which reports that a name is taken before it reports
// errors in the code.
func (f *Functions) prepare(code string, replace bool) (*script.Library, error) {
	name, err := libraryName(code)
	if err != nil {
		return nil, err
	}
	if f.libraries[name] != nil && !replace {
		return nil, fmt.Errorf("Library '%s' already exists", name) //nolint:staticcheck // Redis' text
	}
	return f.compile(code)
}

// replaceAll replaces all libraries. After an error the old ones stay.
func (f *Functions) replaceAll(libs []*script.Library) error {
	before := *f
	f.libraries, f.byName = nil, nil
	if err := f.admit(libs, false); err != nil {
		*f = before
		return err
	}
	for _, old := range before.libraries {
		f.engine.Adopt(old, false)
	}
	return nil
}

// admit makes the functions of libraries callable: all of them, or none. It looks only at these
// libraries and at those that they replace, because a snapshot calls it for each of its libraries.
func (f *Functions) admit(libs []*script.Library, replace bool) error {
	libraries := map[string]*script.Library{}
	for _, lib := range libs {
		if libraries[lib.Name] != nil || !replace && f.libraries[lib.Name] != nil {
			return fmt.Errorf("Library %s already exists", lib.Name) //nolint:staticcheck // Redis' text
		}
		libraries[lib.Name] = lib
	}
	byName := map[string]*script.Function{}
	for _, lib := range libs {
		for _, name := range slices.Sorted(maps.Keys(lib.Functions)) {
			fold := strings.ToLower(name)
			other := byName[fold]
			if old := f.byName[fold]; old != nil && libraries[old.Library.Name] == nil {
				other = old // its library stays
			}
			switch {
			case other == nil:
				byName[fold] = lib.Functions[name]
			case other.Library != lib: // within a library, names may differ in case alone
				return fmt.Errorf("Function %s already exists", name) //nolint:staticcheck // Redis' text
			}
		}
	}
	if f.libraries == nil {
		f.libraries, f.byName = map[string]*script.Library{}, map[string]*script.Function{}
	}
	for name, lib := range libraries {
		f.remove(name)
		f.libraries[name] = lib
		f.engine.Adopt(lib, true)
	}
	maps.Copy(f.byName, byName)
	return nil
}

// remove forgets a library; false: there is none of that name.
func (f *Functions) remove(name string) bool {
	lib := f.libraries[name]
	if lib == nil {
		return false
	}
	for fn := range lib.Functions {
		delete(f.byName, strings.ToLower(fn))
	}
	delete(f.libraries, name)
	f.engine.Adopt(lib, false)
	return true
}

// Flush forgets all libraries, and the machine with all that they kept in it.
func (f *Functions) Flush() { f.engine, f.libraries, f.byName = nil, nil, nil }

// Memory is roughly what libraries occupy, in bytes: the machine with their compiled code, and their texts.
func (f *Functions) Memory() (machine, code int64) {
	if f.engine == nil {
		return 0, 0
	}
	return int64(f.engine.MemoryBytes()), f.CodeBytes()
}

// CodeBytes is the size of the libraries' texts.
func (f *Functions) CodeBytes() (total int64) {
	for _, lib := range f.libraries {
		total += int64(len(lib.Source))
	}
	return total
}

// Buffers is how many bytes the machine keeps for the next run.
func (f *Functions) Buffers() int64 {
	if f.engine == nil {
		return 0
	}
	return int64(f.engine.BufferBytes())
}
