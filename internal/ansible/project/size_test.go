package project

import (
	"fmt"
	"strings"
	"testing"
)

func TestImportsThatDoubleAreRefusedEarly(t *testing.T) {
	archive := "-- site.yml --\n- {hosts: all, tasks: [import_tasks: 0.yml]}\n-- 30.yml --\n- ping:\n"
	for i := range 30 {
		archive += fmt.Sprintf("-- %d.yml --\n", i) + strings.Repeat(fmt.Sprintf("- import_tasks: %d.yml\n", i+1), 2)
	}
	write(t, files(archive))
	var err error
	allocations := testing.AllocsPerRun(1, func() { _, err = NewLoader(Options{}).Playbook("site.yml") })
	if err == nil || !strings.Contains(err.Error(), "limit of 200000 tasks") {
		t.Errorf("the error is %v", err)
	}
	if allocations > 3*MaxTasks { // each task takes dozens
		t.Errorf("it took %.0f allocations", allocations)
	}
}
