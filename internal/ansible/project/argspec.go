package project

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/value"
)

// validation returns the call that checks the arguments of an entry point, if it has a spec.
func (ld *load) validation(r *Role, meta value.Node, entry string) []*Task {
	if file := ld.firstFile(variants(filepath.Join(r.Dir, "meta", "argument_specs"))); file != "" {
		meta = ld.read(file)
	}
	spec := get(get(meta, "argument_specs"), entry)
	if len(spec.Pairs) == 0 {
		return nil
	}
	title := "'" + entry + "'"
	if about := get(spec, "short_description"); about.Text != "" && !about.IsTemplate() {
		title += " - " + about.Text
	}
	return validationCall(title, spec, verbatimPair("type", "role"), verbatimPair("name", r.Name), verbatimPair("argument_spec_name", entry), verbatimPair("path", r.Dir))
}

// playValidation returns the call that a play asks for with validate_argspec, if it does.
// The specs for site.yml are in site.meta.yml.
func (ld *load) playValidation(play value.Node, playbook string, s scope) []*Task {
	wanted := get(play, "validate_argspec")
	if wanted.Kind == value.Null || wanted.Kind == value.Text && wanted.Text == "" {
		return nil
	}
	at, name := wanted.Place, ld.name("validate_argspec", wanted, s)
	if on, isBool := value.ParseBool(name); on && s.play.Name == "" {
		ld.fail(at, "validate_argspec: true needs a play with a name; or give the name of the spec")
		return nil
	} else if on {
		name = ld.name("the name of a play with validate_argspec", get(play, "name"), s)
	} else if isBool {
		return nil
	}
	if name == "" {
		return nil
	}
	if extension := filepath.Ext(playbook); slices.Contains(variants(""), extension) {
		playbook = strings.TrimSuffix(playbook, extension)
	}
	file := ld.firstFile(variants(playbook + ".meta"))
	if file == "" {
		ld.fail(at, "validate_argspec needs the file %s", ld.Shown(playbook+".meta.yml"))
		return nil
	}
	spec := get(get(ld.read(file), "argument_specs"), name)
	if get(spec, "options").Kind != value.Mapping {
		ld.fail(at, "%s has no options for %q under argument_specs", ld.Shown(file), name)
		return nil
	}
	return validationCall(name, spec, verbatimPair("type", "play"), verbatimPair("name", name), verbatimPair("argument_spec_name", name), verbatimPair("path", file))
}

func validationCall(title string, spec value.Node, context ...value.Entry) []*Task {
	at, options := spec.Place, verbatim(get(spec, "options"))
	if options.Kind == value.Null {
		options = mapping(at)
	}
	name := "Validating arguments against arg spec " + title
	return []*Task{{
		Keywords: Keywords{Place: at, Name: name, Tags: []value.Node{{Place: at, Kind: value.Text, Text: "always"}}},
		Action:   "ansible.builtin.validate_argument_spec", Module: "validate_argument_spec",
		Args: []value.Node{mapping(at, value.Pair(at, "argument_spec", options), value.Pair(at, "validate_args_context", mapping(at, context...).At(at)))},
	}}
}
