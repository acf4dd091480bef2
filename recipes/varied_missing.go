package recipes

import "slices"

// addCommonStart handles the case that a variant lacks a local file. It adds the stages with which all variants begin, since
// one of those may make the file; see [Play.awaitLocalFile]. It returns any other error that rules out the play.
func (all builds) addCommonStart(each []*built) error {
	var started []*built
	for _, b := range each {
		if missingFile(b.err) != "" && b.variant.err == nil {
			b.err = nil
		}
		if b.err == nil {
			started = append(started, b)
		}
	}
	used, err := all.relevant(each)
	if err != nil {
		return err
	}
	common := commonLength(started)
	for _, b := range used {
		b.stages = b.stages[:common]
		all.play.AddError(b.faults.ErrorOrNil())
	}
	stages, _ := all.merge(used) // if they cannot be joined, the missing file is the error

	// The error of another variant may count once a later stage has its hosts, so no host may be changed yet.
	mayChangeHosts := func(s *Stage) bool { return !s.ReadOnly() && !s.worksOnControlNode() }
	end := slices.IndexFunc(stages, mayChangeHosts)
	if end >= 0 && len(started) < len(each) {
		stages = stages[:end]
	}
	all.play.Stages = append(all.play.Stages, stages...)
	return nil
}

// commonLength returns for how many stages all variants have the same names. There must be a variant.
func commonLength(each []*built) int {
	common := stageNames(each[0].stages)
	for _, b := range each {
		own := stageNames(b.stages)
		for !slices.Equal(common, own[:min(len(common), len(own))]) {
			common = common[:len(common)-1]
		}
	}
	return len(common)
}
