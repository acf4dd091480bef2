package facts

import (
	"path"
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

const lvmScript sh.Script = `if has vgs && [ "$(id -u)" = 0 ]; then
	for p in vgs lvs pvs; do section "$p"; limited "$p" --noheadings --nosuffix --units g --separator ,; done
fi
`

// lvm reads the default columns of the three reports, which only root can get.
func lvm(r *report, facts object) {
	if _, ran := r.text["vgs"]; !ran {
		facts["lvm"] = "N/A"
		return
	}
	rows := func(section string, columns int) (all [][]string) {
		for _, line := range lines(r.get(section)) {
			if row := strings.Split(strings.TrimSpace(line), ","); len(row) >= columns {
				all = append(all, row)
			}
		}
		return all
	}
	groups, logical, physical := object{}, object{}, object{}
	for _, w := range rows("vgs", 5) {
		groups[w[0]] = object{"num_pvs": w[1], "num_lvs": w[2], "size_g": w[len(w)-2], "free_g": w[len(w)-1], "lvs": object{}}
	}
	for _, w := range rows("lvs", 4) {
		logical[w[0]] = object{"vg": w[1], "size_g": w[3]}
		if group, ok := groups[w[1]].(object); ok {
			group["lvs"].(object)[w[0]] = object{"size_g": w[3]}
		}
	}
	for _, w := range rows("pvs", 6) {
		if name := r.get("/sys/block/" + path.Base(w[0]) + "/dm/name"); name != "" {
			w[0] = "/dev/mapper/" + name
		}
		physical[w[0]] = object{"vg": w[1], "size_g": w[4], "free_g": w[5]}
	}
	facts["lvm"] = object{"vgs": groups, "lvs": logical, "pvs": physical}
}
