package ship

import (
	"errors"
	"fmt"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/script/unitfiles"
)

const unitHeader = unitfiles.ShippedHeader

// hardening has only settings that systemd 239 knows, and that suit runtimes with a JIT compiler.
const hardening = `CapabilityBoundingSet=
LockPersonality=yes
NoNewPrivileges=yes
PrivateDevices=yes
PrivateTmp=yes
ProtectControlGroups=yes
ProtectHome=yes
ProtectKernelModules=yes
ProtectKernelTunables=yes
ProtectSystem=strict
RestrictAddressFamilies=AF_INET AF_INET6 AF_NETLINK AF_UNIX
RestrictNamespaces=yes
RestrictRealtime=yes
SystemCallErrorNumber=EPERM
SystemCallFilter=@system-service
UMask=0027
`

// unit returns the unit file of a release.
func (s Service) unit(name string) string {
	dir := s.dir(name)
	environment := "EnvironmentFile=" + dir + environmentFile + "\n"
	if len(s.SecretEnvironment) > 0 {
		environment += "EnvironmentFile=" + dir + secretsFile + "\n"
	}
	// After a killed run, the link may still lead to another release than the unit's.
	extra := strings.ReplaceAll(s.Unit, s.currentLink()+"/", dir+filesDir+"/")
	text := unitHeader + `
[Unit]
Description=` + s.Name + `, release ` + name + `
Wants=network-online.target
After=network-online.target
StartLimitIntervalSec=0

[Install]
WantedBy=multi-user.target

[Service]
ExecStart=` + s.commandLine(dir+filesDir) + `
WorkingDirectory=` + dir + filesDir + `
` + environment + `User=` + s.Name + `
Group=` + s.Name + `
StateDirectory=` + s.Name + `
StateDirectoryMode=0750
Restart=always
RestartSec=2
` + hardening + extra
	return strings.TrimSpace(text) + "\n"
}

// commandLine quotes the command as systemd.service(5) describes.
func (s Service) commandLine(dir string) string {
	line := s.Command[0]
	if !path.IsAbs(line) {
		line = path.Join(dir, line)
	}
	escape := strings.NewReplacer(`\`, `\\`, `"`, `\"`, "%", "%%", "$", "$$", "\n", `\n`, "\t", `\t`)
	for _, argument := range s.Command[1:] {
		line += ` "` + escape.Replace(argument) + `"`
	}
	return line
}

func (s Service) checkCommand() error {
	for i, word := range s.Command {
		if !isText(word) {
			return fmt.Errorf("word %d of Command %s", i+1, notText)
		}
	}
	if strings.ContainsAny(s.Command[0], " \t\n\\\"'$%") {
		return errors.New("the first word of Command must be the program's path, without spaces, quotes, backslashes, $ or %")
	}
	return nil
}
