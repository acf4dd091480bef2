package ship

import (
	"bytes"
	"context"
	"debug/elf"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks/file"
)

// target is an architecture to build for.
type target struct {
	settings string        // of the go command; they name the oldest processor, whatever the user's own are
	runs     []elf.Machine // the programs that such a host can run
}

// targetOf takes what uname -m prints.
func targetOf(machine string) (t target, known bool) {
	x86 := target{"GOARCH=386 GO386=sse2", []elf.Machine{elf.EM_386}}
	armv7 := target{"GOARCH=arm GOARM=7", []elf.Machine{elf.EM_ARM}}
	t, known = map[string]target{
		"x86_64":      {"GOARCH=amd64 GOAMD64=v1", []elf.Machine{elf.EM_X86_64, elf.EM_386}},
		"i686":        x86,
		"i386":        x86,
		"aarch64":     {"GOARCH=arm64 GOARM64=v8.0", []elf.Machine{elf.EM_AARCH64, elf.EM_ARM}},
		"armv8l":      armv7,
		"armv7l":      armv7,
		"armv6l":      {"GOARCH=arm GOARM=6", []elf.Machine{elf.EM_ARM}},
		"ppc64le":     {"GOARCH=ppc64le GOPPC64=power8", []elf.Machine{elf.EM_PPC64}},
		"riscv64":     {"GOARCH=riscv64 GORISCV64=rva20u64", []elf.Machine{elf.EM_RISCV}},
		"s390x":       {"GOARCH=s390x", []elf.Machine{elf.EM_S390}},
		"loongarch64": {"GOARCH=loong64", []elf.Machine{elf.EM_LOONGARCH}},
	}[machine]
	return t, known
}

// binaryFor returns the service's program.
func (s Service) binaryFor(ctx context.Context, machine string) (file.Source, error) {
	if s.Binary != "" {
		source, err := file.Local(s.Binary)
		if err != nil {
			return source, err
		}
		return source, checkBinary(s.Binary, machine)
	}
	if program.BuildOf(ctx).Listing {
		return file.Source{}, nil
	}
	t, known := targetOf(machine)
	if !known {
		return file.Source{}, fmt.Errorf("hrun cannot build for the architecture %q; build the program yourself, and set Binary", machine)
	}
	built, err := compilation{dir: s.Package, flags: s.BuildFlags, settings: strings.Fields(t.settings)}.once(ctx)
	if err != nil {
		return file.Source{}, err
	}
	return file.Local(built)
}

// checkBinary rejects a program that the machine certainly cannot run.
func checkBinary(path, machine string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	start, err := io.ReadAll(io.LimitReader(f, 2))
	if err != nil || bytes.Equal(start, []byte("#!")) {
		return err
	}
	header, err := elf.NewFile(f)
	if err != nil {
		return fmt.Errorf("%s is neither a program for Linux nor a script with a #! line", path)
	}
	if t, known := targetOf(machine); known && !slices.Contains(t.runs, header.Machine) {
		return fmt.Errorf("%s is a program for %s, but the host is %s", path, strings.ToLower(strings.TrimPrefix(header.Machine.String(), "EM_")), machine)
	}
	return nil
}
