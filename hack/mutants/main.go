// Command mutants measures the tests of the packages that uphold the guarantees. It draws random faults from their source, and
// reports each one that the tests of `make check` let pass. It runs from the repository's root, and changes no file there.
//
//	mutants [-n 100] [-seed 1] [-only ID,...] [-list] [-also PACKAGE,...] [-sim FLAGS] PACKAGE...
//
// A mutant is tried on the tests of its own package, then on those of -also, and then on the simulation. All mutants of a draw are
// built into the same test programs, behind switches, so a mutant costs only the time of the tests that reach it.
package main

import (
	"cmp"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"go/build"
	"log"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
)

var (
	count   = flag.Int("n", 100, "how many mutants to draw")
	seed    = flag.Int("seed", 1, "another seed draws other mutants")
	only    = flag.String("only", "", "try only the mutants with these comma-separated `IDs`, such as the survivors of an earlier run")
	list    = flag.Bool("list", false, "print the draw, and run nothing")
	also    = flag.String("also", "", "comma-separated `packages` whose tests are tried on the mutants of others")
	simArgs = flag.String("sim", "", "`flags` for the test program of test/sim; without any, the simulation is left out")
)

func main() {
	log.SetFlags(0)
	log.SetPrefix("mutants: ")
	flag.Parse()
	if flag.NArg() == 0 || *count < 1 {
		log.Fatal("name at least one package directory, and draw at least one mutant; `make mutants` does both")
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	err := run(ctx, flag.Args())
	stop()
	if err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, packages []string) error {
	drawn, err := draw(packages)
	if err != nil {
		return err
	}
	if *list {
		for _, m := range drawn {
			fmt.Println(m)
		}
		return nil
	}
	scratch, err := os.MkdirTemp("", "mutants")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	overlay, err := writeOverlay(scratch, drawn)
	if err != nil {
		return err
	}

	tests := &suites{scratch: scratch, overlay: overlay, built: map[string]*suite{}}
	survivors := drawn
	const own, simulation = "", "test/sim"
	stages := append([]string{own}, strings.Fields(strings.ReplaceAll(*also, ",", " "))...)
	if *simArgs != "" {
		stages = append(stages, simulation)
	}
	for _, stage := range stages {
		tried := survivors
		survivors = nil
		for _, m := range tried {
			dir, args := filepath.Clean(cmp.Or(stage, filepath.Dir(m.file))), []string{"-test.short"}
			if stage == simulation {
				args = strings.Fields(*simArgs)
			}
			catcher, err := tests.try(ctx, dir, args, m)
			if err != nil {
				return err
			}
			if catcher == "" {
				survivors = append(survivors, m)
			} else {
				fmt.Printf("caught   %s\n         by %s of %s\n", m, catcher, dir)
			}
		}
	}
	for _, m := range survivors {
		fmt.Println("SURVIVED", m)
	}
	fmt.Printf("%d of %d mutants were caught\n", len(drawn)-len(survivors), len(drawn))
	return nil
}

// draw gives every mutant of the packages the same chance.
func draw(packages []string) ([]mutant, error) {
	var all []mutant
	for _, dir := range packages {
		pkg, err := build.ImportDir(dir, 0)
		if err != nil {
			return nil, err
		}
		for _, name := range pkg.GoFiles {
			path := filepath.Join(dir, name)
			source, err := os.ReadFile(path)
			if err != nil {
				return nil, err
			}
			found, err := mutantsOf(path, string(source), *seed)
			if err != nil {
				return nil, err
			}
			all = append(all, found...)
		}
	}
	slices.SortFunc(all, func(a, b mutant) int { return cmp.Compare(a.id, b.id) })
	if *only == "" {
		log.Printf("drawing %d of %d", min(*count, len(all)), len(all))
		return all[:min(*count, len(all))], nil
	}
	var named []mutant
	for id := range strings.SplitSeq(*only, ",") {
		i := slices.IndexFunc(all, func(m mutant) bool { return m.id == id })
		if i < 0 {
			return nil, fmt.Errorf("seed %d has no mutant %q: its code has changed, or it belongs to another seed", *seed, id)
		}
		named = append(named, all[i])
	}
	return named, nil
}

// writeOverlay returns the file for the flag -overlay of the go command.
func writeOverlay(scratch string, drawn []mutant) (string, error) {
	byFile := map[string][]mutant{}
	for _, m := range drawn {
		byFile[m.file] = append(byFile[m.file], m)
	}
	sources := map[string]string{}
	for file, mutants := range byFile {
		source, err := os.ReadFile(file)
		if err != nil {
			return "", err
		}
		dir := filepath.Dir(file)
		sources[file] = planted(string(source), mutants)
		sources[filepath.Join(dir, "mutated.go")] = fmt.Sprintf(switchSource, filepath.Base(dir))
	}
	replace := map[string]string{}
	for file, source := range sources {
		replace[file] = filepath.Join(scratch, fmt.Sprint(len(replace), ".go"))
		if err := os.WriteFile(replace[file], []byte(source), 0o600); err != nil {
			return "", err
		}
	}
	overlay := filepath.Join(scratch, "overlay.json")
	content, _ := json.Marshal(map[string]any{"Replace": replace}) // it is only strings
	return overlay, os.WriteFile(overlay, content, 0o600)
}
