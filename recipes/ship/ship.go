// Package ship takes a program from its source to a healthy systemd service:
//
//	p.On("web", ship.Service{
//		Name:    "shop",
//		Package: p.Path("../cmd/shop"),
//		Health:  condition.HTTP{URL: "http://127.0.0.1:8080/health"},
//	})
//
// A release is a directory in /opt/NAME/releases with the program, its environment and a copy of its
// unit. The unit names that directory, so replacing the unit file switches all three at once.
package ship

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/condition"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Service is a role that uploads a release, switches to it and waits until it is healthy. If it
// does not become healthy, the host returns to its last healthy release, and the run stops.
//
// It makes its whole stage a rolling update. To drain hosts, call [recipes.Host.RollingUpdate] in
// an earlier role of the stage. The hosts need systemd 239 or later, and hrun must be root there.
type Service struct {
	Name string // of the unit, the account, the program, and the directories in /opt and /var/lib

	// The files of a release come from the control node; see [recipes.Play.Path]. Package and Binary
	// exclude each other, and the rest can be combined.
	Package    string            // the directory of a main package, which is built for each host without cgo
	BuildFlags []string          // more arguments of "go build", such as "-tags=prod"
	Binary     string            // a ready program for Linux, or a script
	Directory  string            // a directory, with all that is in it; a relative link must stay inside
	Files      map[string]string // more files, such as a rendered configuration, by relative path

	// Command is the program and its arguments, which are passed as they are. The program's path is
	// absolute, or relative to the release's files, which are also the working directory. Nil means Name.
	Command []string

	// Values must be UTF-8, without control characters other than tab and newline. Only root can read
	// them on the host. A secret in Environment, Command, Files or Unit is an error. So is a drop-in
	// that overrides or unsets one of these variables.
	Environment       map[string]string
	SecretEnvironment map[string]sh.Secret

	// Unit is appended to the unit file, which ends with its [Service] section. So it can add settings
	// such as "MemoryMax=1G", override the hardening, and start other sections. A path below
	// /opt/NAME/current/ is replaced with the one in the release.
	Unit string

	Health condition.Condition // checked on the host; nil only requires that the process keeps running
	Settle time.Duration       // how long one process must have been running; 0 means 3 s
	Within time.Duration       // how long a release may take to become healthy, besides Settle; 0 means 30 s

	Serial recipes.Batches // hosts at a time; nil means one
	Keep   int             // how many healthy releases stay on a host, with the running one; at least 2, and 0 means 5

	// Release goes back to a release that the hosts have kept, with its own environment, unit and health
	// check. Nothing is built. Without the number after the hyphen, it is the latest one of that name.
	Release string
}

var _ recipes.Role = Service{}

// On adds the service's tasks. It compiles Package, so that an error there fails the build of the play.
func (s Service) On(h *recipes.Host) error {
	defer program.AddFrom(h, program.UserSite())()
	s.Settle = cmp.Or(s.Settle, 3*time.Second)
	s.Within = cmp.Or(s.Within, defaultWithin)
	s.Keep = cmp.Or(s.Keep, 5)
	if len(s.Command) == 0 {
		s.Command = []string{s.Name}
	}
	err := s.add(h)
	if err != nil {
		return fmt.Errorf("service %s: %w", cmp.Or(s.Name, "without a name"), err)
	}
	return nil
}

func (s Service) add(h *recipes.Host) error {
	play := program.PlayOf(h)
	if play == nil {
		return errors.New("the host is not part of a play")
	}
	for _, value := range s.SecretEnvironment {
		h.Conceal(value)
	}
	err := errors.Join(s.joinUpdate(h), s.validate(), s.checkEnvironment(), s.checkCommand(), s.checkNoSecrets(play))
	if err != nil {
		return err
	}
	found, known := s.survey(play.Context(), h)
	if !known {
		return nil
	}
	if s.Release != "" {
		earlier, _ := found.kept(s.Release) // the survey refuses a host without it
		rollout{Service: s, found: found, to: earlier}.add(h, nil)
		return s.claimName(play, h.Name, earlier.name)
	}
	files, err := s.contentsFor(play.Context(), found.machine)
	if err != nil {
		return err
	}
	name := found.nameFor(s.digest(files))
	rollout{Service: s, found: found, to: release{name: name, unit: s.unit(name)}, files: files}.add(h, s.installation(name, files))
	return s.claimName(play, h.Name, name)
}

func (s Service) joinUpdate(h *recipes.Host) error {
	switch {
	case h.Rolling == nil:
		h.RollingUpdate(&recipes.Rolling{Name: program.ShippingUpdate, Serial: s.Serial})
	case s.Serial == nil || slices.Equal(s.Serial, h.Rolling.Serial):
	case h.Rolling.Name != program.ShippingUpdate:
		return fmt.Errorf("the stage is already the rolling update %q; set Serial there", h.Rolling.Name)
	case h.Rolling.Serial != nil:
		return errors.New("another service of the stage has a different Serial")
	default:
		h.Rolling.Serial = s.Serial
	}
	return nil
}

var (
	serviceName        = lazyregexp.New(`^[a-z][a-z0-9_-]{0,30}$`)
	emptiesEnvironment = lazyregexp.New(`(?m)^[ \t]*EnvironmentFile[ \t]*=[ \t\r]*$`)
)

func (s Service) validate() error {
	switch {
	case !serviceName().MatchString(s.Name):
		return errors.New("the Name must start with a letter, and have up to 31 lowercase letters, digits, hyphens and underscores")
	case s.Package != "" && s.Binary != "":
		return errors.New("set either Package or Binary, not both")
	case s.Package+s.Binary+s.Directory+s.Release == "" && len(s.Files) == 0:
		return errors.New("there is nothing to ship: set Package, Binary, Directory or Files")
	case s.Package == "" && len(s.BuildFlags) > 0:
		return errors.New("setting BuildFlags requires a Package")
	case emptiesEnvironment().MatchString(s.Unit):
		return errors.New("an empty EnvironmentFile= in Unit would drop the release's environment and secrets")
	case s.Keep < 2:
		return errors.New("a host must Keep at least 2 releases: the running one, and one to go back to")
	case s.Settle < 0 || s.Within < 0:
		return errors.New("neither Settle nor Within can be negative")
	case s.Health != nil:
		return s.Health.Validate()
	}
	return nil
}
