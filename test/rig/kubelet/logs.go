package kubelet

import (
	"io"
	"net/http"
	"os"
	"time"
)

// followEvery is how often a followed log is read again.
const followEvery = 100 * time.Millisecond

// ServeLog answers a request for a container's log with all that the pod has written. The path has the values
// "namespace" and "pod". Of the options it knows only "follow".
func (k *Kubelet) ServeLog(w http.ResponseWriter, r *http.Request) {
	pod := k.requestedPod(w, r)
	if pod == nil {
		return
	}
	log, err := os.Open(pod.logFile())
	if err != nil {
		http.Error(w, err.Error(), http.StatusNotFound)
		return
	}
	defer log.Close()
	for follow := r.URL.Query().Get("follow") == "true"; ; {
		ended := pod.ended.Load() // before the copy, so that the last lines are in it
		if _, err := io.Copy(w, log); err != nil || ended || !follow {
			return
		}
		if http.NewResponseController(w).Flush() != nil || !pause(r.Context(), followEvery) {
			return
		}
	}
}
