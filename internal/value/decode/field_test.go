package decode

import (
	"reflect"
	"testing"
)

func TestMixedCaseNames(t *testing.T) {
	for name, want := range map[string]string{
		"IPv6": "ipv6", "ListenIPv4Only": "listen_ipv4_only", "MySQLPort": "mysql_port", "UseOAuth2": "use_oauth2", "TLSv13": "tlsv13",
		"IDsByName": "ids_by_name", "NodeIDs": "node_ids", "DBUser": "db_user", "SSHAskPass": "ssh_ask_pass", "GitLabel": "git_label", "SSOAuth": "sso_auth",
	} {
		if got, _ := FieldName(reflect.StructField{Name: name}); got != want {
			t.Errorf("%s is %s, want %s", name, got, want)
		}
	}
}

func TestSnakeCase(t *testing.T) {
	for name, want := range map[string]string{
		"VIP": "vip", "NIC": "nic", "AuthKey": "auth_key", "ClusterName": "cluster_name", "HTTPPort": "http_port", "NodeIDs": "node_ids",
		"IPs": "ips", "A": "a", "MaxConn2": "max_conn2", "X509Cert": "x509_cert",
	} {
		if got := snakeCase(name); got != want {
			t.Errorf("%s: %s, want %s", name, got, want)
		}
	}
}
