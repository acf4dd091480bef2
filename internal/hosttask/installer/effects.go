package installer

import (
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
)

// Unnamed returns the package [effect.Unnamed].
func Unnamed() []effect.Resource { return effect.Package.Of(effect.Unnamed) }

// Files returns what a task reads that opens these paths or URLs. Only the host can resolve a
// path that is relative or has variables, so any change may concern that.
func Files(sources ...string) (all []effect.Resource) {
	for _, source := range sources {
		switch {
		case source == "" || IsURL(source):
		case path.IsAbs(source) && !strings.Contains(source, "$"):
			all = append(all, effect.Path.Of(source)...)
		default:
			all = append(all, effect.Anything.All()...)
		}
	}
	return all
}

// Conditional returns the effects of a task whose change is a [Difference]. Check mode plans other
// work that always runs whatever it reads, but a transaction depends on what is installed by then.
func Conditional(e effect.Effects) effect.Effects { return effect.WithModel(e, unpredictable{}) }

type unpredictable struct{}

func (unpredictable) Predict(string, effect.State) (string, error) {
	return "", effect.ErrUnpredictable
}
func (unpredictable) Apply(string, effect.State) error { return effect.ErrUnpredictable }
