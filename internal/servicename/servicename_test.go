package servicename

import "testing"

func TestWhichServiceAHostNames(t *testing.T) {
	for host, want := range map[string]string{
		"old":                             "own/old",
		"old.shop.svc":                    "shop/old",
		"old.svc.svc.cluster.local.":      "svc/old",
		"pod-0.old.shop.svc":              "shop/old",
		"shop.svc":                        "",
		"old.shop":                        "",
		"old.shop.svc.example.com":        "",
		"10.0.0.1":                        "",
		"old.shop.svc.cluster.local.test": "",
	} {
		got := ""
		if namespace, name, ok := Parse(host, "own"); ok {
			got = namespace + "/" + name
		}
		if got != want {
			t.Errorf("%s names %q, want %q", host, got, want)
		}
	}
}
