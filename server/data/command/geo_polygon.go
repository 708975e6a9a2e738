package command

import (
	"math"

	"github.com/lockstep-db/lockstep/server/net/resp"
)

// GEOSEARCH BYPOLYGON. The edges are straight lines on a map whose axes are longitude and
// latitude, so a polygon cannot go across the 180th meridian.

const (
	errPolygonNumber   ReplyError = "ERR invalid number of vertices"
	errPolygonVertices ReplyError = "ERR GEOSEARCH BYPOLYGON must have at least 3 vertices"
)

// polygonArg reads the number of vertices and the vertices, and returns how many arguments
// these are; or it replies with an error.
func (c *Call) polygonArg(o *geoOptions, i int) (n int, ok bool) {
	vertices, ok := parseInt(c.Args[i])
	if !ok {
		c.Fail(errPolygonNumber)
		return 0, false
	}
	if vertices < 3 || vertices > int64(len(c.Args)-i-1)/2 {
		c.Fail(errPolygonVertices)
		return 0, false
	}
	o.shape.polygon = make([]geoPoint, vertices)
	for v := range o.shape.polygon {
		if o.shape.polygon[v], ok = c.pointArg(i + 1 + 2*v); !ok {
			return 0, false
		}
	}
	o.shape.center = middleOf(o.shape.polygon)
	return 1 + 2*int(vertices), true
}

// middleOf is the mean of points on a sphere.
func middleOf(points []geoPoint) geoPoint {
	var x, y, z float64
	for _, p := range points {
		lon, lat := radians(p.lon), radians(p.lat)
		x += float64(math.Cos(lat) * math.Cos(lon))
		y += float64(math.Cos(lat) * math.Sin(lon))
		z += math.Sin(lat)
	}
	return geoPoint{degrees(math.Atan2(y, x)), degrees(math.Atan2(z, math.Sqrt(float64(x*x)+float64(y*y))))}
}

// surrounds reports whether a point is in a polygon: a line from it to the east crosses an odd
// number of edges.
func surrounds(polygon []geoPoint, p geoPoint) (in bool) {
	from := polygon[len(polygon)-1]
	for _, to := range polygon {
		if (from.lat > p.lat) != (to.lat > p.lat) &&
			p.lon < float64((to.lon-from.lon)*(p.lat-from.lat)/(to.lat-from.lat))+from.lon {
			in = !in
		}
		from = to
	}
	return in
}

// cellsOfPolygon are up to nine cells, as small as possible, that cover a polygon.
func cellsOfPolygon(polygon []geoPoint) (cells [9]geoCell) {
	low, high := polygon[0], polygon[0]
	for _, p := range polygon {
		low = geoPoint{math.Min(low.lon, p.lon), math.Min(low.lat, p.lat)}
		high = geoPoint{math.Max(high.lon, p.lon), math.Max(high.lat, p.lat)}
	}
	for step := uint(geoMaxStep); ; step-- {
		from, to := cellOf(low, geoMaxLatitude, step), cellOf(high, geoMaxLatitude, step)
		// A point at the very edge of the map lies beyond the last cell.
		last := uint32(1)<<step - 1
		west, east := min(gather(from.bits>>1), last), min(gather(to.bits>>1), last)
		south, north := min(gather(from.bits), last), min(gather(to.bits), last)
		if east-west > 2 || north-south > 2 { // which at step 1 they are not
			continue
		}
		n := 0
		for lat := south; lat <= north; lat++ {
			for lon := west; lon <= east; lon++ {
				cells[n] = geoCell{bits: spread(lat) | spread(lon)<<1, step: step}
				n++
			}
		}
		return cells
	}
}

// tellStored sends replicas the members that a command has stored, where not every replica could
// compute them.
func (c *Call) tellStored(key []byte, r *scored) {
	if r.len() == 0 {
		c.Rewrite(delCommand, key)
		return
	}
	c.Also(delCommand, key)
	c.rewriteLong(2*r.len(), zaddCommand, key)
	var text [32]byte
	for i := range r.len() {
		c.rewriteNext(c.keep(resp.AppendDouble(text[:0], r.scores[i])), r.member(i))
	}
}
