port: 8080
huge: 340282366920938463463374607431768211455
ratio: 0.75
host: Web01.example.org
digits: "9000"
spelled: '["a", "b"]'
nothing: null
enabled: true
names: [b, a, C, a]
ports: [443, 80, 8080]
db: {port: 5432, host: db1, options: {ssl: true}}
users:
  - {name: bob, uid: 1001, groups: [adm, web]}
  - {name: Alice, uid: 1000, groups: [web]}
  - {name: carol, uid: 1002, groups: [], shell: /bin/sh}
