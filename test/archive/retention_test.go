package archive_test

import "testing"

func TestAnArchiverWithoutTheFlagKeepsTheLastRetention(t *testing.T) {
	t.Parallel()
	l, source := newDirectory(t), startServer(t)
	l.archiveKeys(source, "key", 1)
	for _, start := range []struct {
		flags []string
		want  string
	}{
		{nil, "is 30 days"},
		{[]string{"--retention", "0"}, "keeps everything"},
		{nil, "keeps everything"},
		{[]string{"--retention", "90d"}, "is 90 days"},
		{[]string{"--retention", "90d"}, "is 90 days"},
		{nil, "is 90 days"},
	} {
		l.run(source, start.flags...).await("following").await("the retention " + start.want).stop()
	}
	if records := l.objects("retention/*"); len(records) != 2 {
		t.Errorf("two changes have left %q", records)
	}
}
