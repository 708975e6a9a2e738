package sizingsim

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// The product has no switches for faults. This test builds the simulation once more, from an overlay of the product's
// source that has them.

var plant = flag.Bool("plant", false, "build the simulation with faults in the operator's source, and see them caught")

// faultVariable tells such a build which fault to have.
const faultVariable = "LOCKSTEP_PLANTED_FAULT"

const (
	sizingDir = "../../decide/sizing/"
	growthDir = "../"
)

// faults replace a text in a file. In the replacement, $ stands for that text, and FAULT is true in the fault's run.
var faults = []struct {
	name              string
	breaks            error
	file, text, wrong string
}{
	{"new claims are only a step ahead", errExpansion,
		sizingDir + "volumes.go", `if d.in.spec.VolumeBytes == 0`, `$ && !FAULT`},
	{"pods are resized beyond their volumes", errReserved,
		sizingDir + "grow.go", `if i.isInService() && !oomKilled`, `$ && !FAULT`},
	{"a new claim has no smaller size to fall back to", errMissing,
		sizingDir + "volumes.go", `sizes.Min = min(d.volumeFor(limit), sizes.NextStep)`, `$; if FAULT { sizes.Min = sizes.NextStep }`},
	{"a new pod has no smaller size to fall back to", errMissing,
		growthDir + "new_pod.go", `least == 0`, `$ || FAULT`},
	{"a claim shrinks for a volume that a provisioner does not need", errExpansion,
		"../../objects/volumes/static.go", `if found.Provisioner != noProvisioner`, `$ && !FAULT`},
	{"a step waits for a pod without a node", errHeldUp,
		sizingDir + "grow.go", `return i.Pod == PodRunning && !i.Silent`, `return (i.Pod == PodRunning || FAULT) && !i.Silent`},
	{"a step waits until Kubernetes reports a lost node", errHeldUp,
		sizingDir + "grow.go", `!i.Silent`, `($ || FAULT)`},
	{"each shard counts on the whole quota", errUneven,
		growthDir + "shares.go", `name != ""`, `$ && !FAULT`},
	{"a new operator knows no bounds", errUnsettled,
		growthDir + "probe.go", `if b == (v1alpha1.SizeBound{})`, `$ || FAULT`},
	{"a held pod passes for admission's work", errUnsettled,
		growthDir + "observe.go", `	hasFixedLimit :=`, "if FAULT { fixed = sized.Floor(c) }\n$"},
	{"a lower limit ignores the archive", errArchive,
		sizingDir + "shrink.go", `if in.obs.Archive == nil`, `$ || FAULT`},
	{"a step under a quota is all or nothing", errStuck,
		growthDir + "resize.go", `	if pending == actual {`, `$ if FAULT && p.probe.memory.Bytes < p.ResizeLimit { return actual };`},
	{"a limit that admission has raised is taken back", errChurn,
		"../../objects/inplace/growth.go", `case target > 0 && min(requested, limit) > target`, `$, FAULT && target > 0 && limit > target`},
	{"a pod on a full node is replaced", errGivenUp,
		"../../objects/inplace/growth.go", `return m.Pod.Trouble != "" && ResizeFails`,
		`return FAULT && ResizeFails(pod, now, GrowthPatience) || m.Pod.Trouble != "" && ResizeFails`},
	{"writers wait although growth cannot go on", errWriters,
		growthDir + "plan.go", `	willRise := p.CanGrow() || p.reconfiguring`,
		`$; if FAULT { return p.spec.Plan.MaxMemory(p.spec.Ceiling) }`},
	{"writers wait only once a step has begun", errWriters,
		growthDir + "plan.go", `	if !sized.Autoscales(p.Cluster) || stated`, `$ || FAULT && !p.underWay()`},
	{"a pod gets no memory for the data on its claim", errMemoryOfData,
		growthDir + "new_pod.go", `LoadLimit(instance string) int64 {`, `$ if FAULT { return 0 };`},
	{"the record on a claim follows the cluster", errMemoryOfData,
		sizingDir + "volumes.go", `if recorded == 0 && i.Volume.Bytes > 0`, `$ || FAULT`},
	{"the target is not read back", errUnstored,
		sizingDir + "grow.go", `	// Admission may have given`, "if FAULT { return in.spec.Floor }\n$"},
	{"a volume counts before it is expanded", errOverdrawn,
		sizingDir + "grow.go", `limit, known = in.usableLimit(d, i.Volume, min(limit, i.Limit)), true`,
		`if FAULT { limit, known = min(limit, i.Limit), true; continue }; $`},
	{"the election does not wait for growth", errEvicts,
		sizingDir + "decide.go", `return d.in.obs.Restoring`, `$ && !FAULT`},
}

// plantedSources returns the files of the overlay, by their absolute paths.
func plantedSources(t *testing.T) map[string]string {
	sources := map[string]string{}
	for _, f := range faults {
		path, err := filepath.Abs(f.file)
		if err != nil {
			t.Fatal(err)
		}
		if sources[path] == "" {
			source, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			sources[path] = string(source)
		}
		if n := strings.Count(sources[path], f.text); n != 1 {
			t.Fatalf("%s has %q %d times: find the place for this fault again", f.file, f.text, n)
		}
		wrong := strings.NewReplacer("$", f.text, "FAULT", fmt.Sprintf("(plantedFault == %q)", f.name)).Replace(f.wrong)
		sources[path] = strings.Replace(sources[path], f.text, wrong, 1)
		dir := filepath.Dir(path)
		sources[filepath.Join(dir, "planted.go")] = fmt.Sprintf(`package %s; import "os"; var plantedFault = os.Getenv(%q)`,
			filepath.Base(dir), faultVariable)
	}
	return sources
}

// buildWith builds this package's tests with other sources, and returns the program.
func buildWith(t *testing.T, sources map[string]string) string {
	dir, replace := t.TempDir(), map[string]string{}
	var failures []error
	for path, source := range sources {
		replace[path] = filepath.Join(dir, fmt.Sprint(len(replace), ".go"))
		failures = append(failures, os.WriteFile(replace[path], []byte(source), 0o600))
	}
	overlay, program := filepath.Join(dir, "overlay.json"), filepath.Join(dir, "sizingsim.test")
	text, err := json.Marshal(map[string]any{"Replace": replace})
	if err := errors.Join(append(failures, err, os.WriteFile(overlay, text, 0o600))...); err != nil {
		t.Fatal(err)
	}
	build := exec.CommandContext(t.Context(), "go", "test", "-c", "-vet=off", "-overlay", overlay, "-o", program)
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return program
}

func TestPlantedFaultsAreCaught(t *testing.T) {
	if name := os.Getenv(faultVariable); name != "" {
		catch(t, name)
		return
	}
	sources := plantedSources(t) // in every run, so that a change of the product cannot leave the faults behind
	if !*plant {
		return // make simulate builds and runs them
	}
	program, self := buildWith(t, sources), t.Name()
	for _, f := range faults {
		t.Run(f.name, func(t *testing.T) {
			t.Parallel()
			run := exec.CommandContext(t.Context(), program, "-test.run", self)
			run.Env = append(os.Environ(), faultVariable+"="+f.name)
			out, err := run.CombinedOutput()
			t.Logf("%s", out)
			if err != nil {
				t.Error(err)
			}
		})
	}
}

// catch looks for a history that breaks the fault's invariant. TestHistories shows that none does without the fault.
func catch(t *testing.T, name string) {
	for _, f := range faults {
		for seed := uint64(0); f.name == name && seed < 1000; seed++ {
			history := play
			if errors.Is(f.breaks, errUneven) {
				history = playSet
			}
			if err := history(seed).err; errors.Is(err, f.breaks) {
				fmt.Printf("seed %d: %v\n", seed, err)
				return
			}
		}
	}
	t.Error("no history has noticed")
}
