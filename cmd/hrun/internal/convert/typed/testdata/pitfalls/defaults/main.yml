root: /nonexistent
p_text: some
p_version: "8"
p_path: name
p_flag: true
p_color: red
p_paint: "{{ p_color }} paint"
p_count: start
p_stage: one
p_verdict: ""
p_entries: [{name: a, target: b}, {name: c}]
p_signal: false
