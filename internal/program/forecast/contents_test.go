package forecast

import (
	"strings"
	"testing"
)

// divides expects that a question is true of each word of yes, and false of each word of no.
func divides(t *testing.T, question func(string) bool, yes, no string) {
	t.Helper()
	for want, words := range map[bool]string{true: yes, false: no} {
		for word := range strings.FieldsSeq(words) {
			equal(t, word, question(word), want)
		}
	}
}

func TestPackagesCreateWhatTheyShip(t *testing.T) {
	c := parseContents("/bin/tool\n/etc/tool/main.conf")
	divides(t, c.mayCreate, "/bin/tool /usr/bin/tool /etc/tool/main.conf", "/bin/too /tool/main.conf /etc/tool/other")
	divides(t, c.mayAddTo, "/etc/tool /usr/bin", "/etc/too /etc/other")
	divides(t, c.mayReplace, "/etc/tool/main.conf /var/spool/a", "/etc/tool/main /etc/passwd /various")
}

func TestEveryHintInAScriptCounts(t *testing.T) {
	c := parseContents("\nucf $dir/main.cfg; my-helper; cd /etc/whole; touch /etc/vary/a$n /etc/fixed/one; ls /etc \n")
	divides(t, c.mayCreate, "/etc/main /etc/.main.bak /etc/whole/new /etc/vary/new", "/etc/mai /etc/ain /etc/helper /etc/fixed/new /etc/new")
	divides(t, c.mayAddTo, "/etc/fixed", "/etc/other")
}

func TestHooksAndServicesWriteUnderNamesOfTheirOwn(t *testing.T) {
	const hooked = `/boot/a /etc/alternatives/a /etc/ld.so.cache /etc/pam.d/a /etc/rc2.d/a /etc/ssl/a /etc/systemd/system/a
		/usr/lib/locale/a /usr/lib/modules/a /usr/lib/python3/a /usr/share/a /var/cache/a /var/lib/a /var//log`
	const static = "/etc/a /etc/rc.local /etc/sslh /usr/a /bin/a /sbin/a /lib/a /lib64/a /sys/firmware/a"
	divides(t, parseContents("").mayCreate, hooked, static+" /run/a")
	divides(t, parseContents("").mayAddTo, hooked, static+" /run/a")
	for _, unit := range []string{"/usr/lib/systemd/system/x.service", "/lib/systemd/system/x.service", "/etc/systemd/x", "/etc/init.d/x"} {
		divides(t, parseContents(unit).mayCreate, "/run/a /srv/a", static)
	}
}

func TestAccountsComeOnlyFromTheToolsThatAddThem(t *testing.T) {
	adds := func(tool string) bool { return parseContents("\n" + tool + " web").addsAccount("web") }
	divides(t, adds, "adduser addgroup useradd usermod groupadd groupmod gpasswd systemd-sysusers sysuser-helper", "chown addusers")
	divides(t, parseContents("\nadduser web").mayReplace, "/etc/passwd /etc/shadow /etc/group /etc/gshadow", "/etc/hosts")
}

func TestFileStartsLikeAPackageIfTheirFirstWordsAreEqual(t *testing.T) {
	starts := func(file string) bool { return startsLike(file, []string{"postgresql-15", "python3-yaml"}) }
	divides(t, starts, "postgresql python3.11", "postgres yaml .postgresql 15")
}

func TestNamesAreAlikeIfTheyShareATellingWord(t *testing.T) {
	named := func(path string) bool { return namedAfter(path, []string{"openssh-common", "at", "etcd", "Redis"}) }
	divides(t, named, "/etc/ssh /etc/at.allow /etc/redisserver", "/etc/sh /etc/data /etc/common /etc/uncommon")
}

func TestDirectoriesOfManyProgramsAreShared(t *testing.T) {
	divides(t, isShared, `/ /bin /boot /etc /home /lib /mnt /opt /root /run /sbin /srv /tmp /usr /usr/bin /usr/lib /usr/local
		/usr/local/bin /usr/sbin /usr/share /var /var/lib /var/log /var/tmp`, "/etc/app /home/bob /var/www")
}
