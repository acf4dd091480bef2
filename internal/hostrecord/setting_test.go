package hostrecord

import "testing"

func TestSetting(t *testing.T) {
	want := map[string]Setting{"": {}, "False": {}, " no ": {}, "0": {}, "true": {On: true}, "Yes": {On: true}}
	for _, text := range []string{
		"false # not yet", "no ; ask Ann", "off#later", "# shop", "false,", `"false"`, "false until May", "None", "null", "~", "-", "0.0",
		"disabled", "disbaled", "never", "not yet", "n/a", "don't record", "no_record", "turned off",
		"flase", "Fasle", "fals", "fale", "falsee", "dalse", "fa;se", "fsale", "fal se", "flase # later",
		"flaes", "flas", "n0", "off until March", "no - too big", "flase until March",
		"off: big files", "off\tuntil May", "off temporarily", "off the record", "off by default", "no need", "no thank you", "no history",
		"not wanted", "disabled prod", "flase prod", "false TODO", "off 2026-05", "never ever", "off disk full", "skip it", "off prod", "no staging",
	} {
		want[text] = Setting{Unclear: text}
	}
	for _, name := range []string{
		"shop", "shop # no", "no-code", "none-x3fa2k", "false-positives", "off-site", "web shop", "office", "nova", "node", "notes",
		"flask", "pulse", "files", "sales", "leafs", "a", "record", "2024", "магазин",
		"non prod", "null island", "skip hire",
	} {
		want[name] = Setting{On: true, Project: name}
	}
	for _, name := range []string{"off site", "Off Site Backup", "off site (eu)", "off the grid", "no code", "false positives"} {
		want[name] = Setting{On: true, Project: name, Unclear: name}
	}
	for text, setting := range want {
		if got := parseSetting(text); got != setting {
			t.Errorf("%q: got %+v, want %+v", text, got, setting)
		}
	}
}
