package cloud

import (
	"bytes"
	"cmp"
	"context"
	"crypto/md5" //nolint:gosec // Content-MD5 is part of S3's protocol
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/aws/aws-sdk-go-v2/aws"
	awshttp "github.com/aws/aws-sdk-go-v2/aws/transport/http"
	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"
	"gocloud.dev/blob/s3blob"

	"github.com/lockstep-db/lockstep/internal/archive/bucket"
)

func (c *cloud) openS3(ctx context.Context, u *url.URL, o Options) error {
	if strings.HasSuffix(u.Host, "--x-s3") { // uploads would work, and only a restore would fail
		return fmt.Errorf("%s is a directory bucket, which cannot list keys from a given one on: use a general purpose bucket", u.Host)
	}
	template := s3.PutObjectInput{Bucket: &u.Host, ContentType: new(contentType)}
	if err := encryptS3(&template, o); err != nil {
		return err
	}
	client, err := c.s3Client(ctx, u.Query())
	if err != nil {
		return err
	}
	c.useRegion = func(region string) error {
		w := &s3Writer{client: s3.New(client.Options(), func(o *s3.Options) { o.Region = region }), template: template}
		blobs, err := s3blob.OpenBucket(ctx, w.client, u.Host, nil)
		if err == nil {
			c.driver.Store(&driver{blobs, w.put, startS3})
		}
		return err
	}
	return c.useRegion(client.Options().Region)
}

func startS3(as func(any) bool, key string) {
	var input *s3.ListObjectsV2Input
	if as(&input) && input.ContinuationToken == nil {
		input.StartAfter = &key
	}
}

func (c *cloud) s3Client(ctx context.Context, query url.Values) (*s3.Client, error) {
	endpoint, addressing := query.Get("endpoint"), query.Get("addressing")
	if !slices.Contains([]string{"", "path", "virtual"}, addressing) {
		return nil, fmt.Errorf("addressing is %q: want path or virtual", addressing)
	}
	// The credential providers get the private CA too: a store may run its own STS.
	httpClient := awshttp.NewBuildableClient().WithTransportOptions(func(t *http.Transport) {
		t.TLSClientConfig, t.Proxy = c.transport.TLSClientConfig.Clone(), c.transport.Proxy
		t.MaxIdleConnsPerHost, t.Protocols = c.transport.MaxIdleConnsPerHost, c.transport.Protocols
	})
	settings, err := config.LoadDefaultConfig(ctx, config.WithHTTPClient(httpClient),
		config.WithRegion(query.Get("region")), config.WithDefaultRegion("us-east-1"))
	if err != nil {
		return nil, err
	}
	return s3.NewFromConfig(settings, func(o *s3.Options) {
		if endpoint != "" {
			o.BaseEndpoint = &endpoint
		}
		o.HTTPClient, o.RetryMaxAttempts = watched(o.HTTPClient.Do), 1 // cloud.do retries
		o.UsePathStyle = addressing == "path" || addressing == "" && o.BaseEndpoint != nil
		// Many compatible stores reject the SDK's default checksums.
		o.RequestChecksumCalculation = aws.RequestChecksumCalculationWhenRequired
		o.ResponseChecksumValidation = aws.ResponseChecksumValidationWhenRequired
	}), nil
}

func encryptS3(input *s3.PutObjectInput, o Options) error {
	mode := o.Encryption
	if o.EncryptionKey != "" {
		mode, input.SSEKMSKeyId = cmp.Or(mode, "aws:kms"), &o.EncryptionKey
	}
	switch {
	case !slices.Contains([]string{"", "AES256", "aws:kms", "aws:kms:dsse"}, mode):
		return fmt.Errorf("the encryption is %q: want AES256, aws:kms or aws:kms:dsse", mode)
	case mode == "AES256" && o.EncryptionKey != "":
		return errors.New("the encryption AES256 takes no key: use aws:kms")
	}
	input.ServerSideEncryption = types.ServerSideEncryption(mode)
	return nil
}

type s3Writer struct {
	client        *s3.Client
	template      s3.PutObjectInput
	unconditional atomic.Bool // the store has refused If-None-Match
}

// put bypasses the driver's writer, which buffers a copy for multipart uploads and
// omits the Content-MD5 that buckets with Object Lock require.
func (w *s3Writer) put(ctx context.Context, key string, data []byte) error {
	input := w.template
	if w.unconditional.Load() {
		// Looking first leaves a race, which is harmless: writers of one key write the same data.
		_, err := w.client.HeadObject(ctx, &s3.HeadObjectInput{Bucket: input.Bucket, Key: &key})
		if httpStatus(err) != http.StatusNotFound {
			return cmp.Or(err, bucket.ErrExists)
		}
	} else {
		input.IfNoneMatch = new("*")
	}
	sum := md5.Sum(data) //nolint:gosec // see the import
	input.Key, input.Body, input.ContentMD5 = &key, bytes.NewReader(data), new(base64.StdEncoding.EncodeToString(sum[:]))
	_, err := w.client.PutObject(ctx, &input)
	switch status := httpStatus(err); {
	case status == http.StatusPreconditionFailed:
		return bucket.ErrExists
	case status == http.StatusNotImplemented && input.IfNoneMatch != nil:
		w.unconditional.Store(true)
		return w.put(ctx, key, data)
	}
	return err
}

// s3Code is the store's word for an error, such as AccessDenied; empty for other errors.
func s3Code(err error) string {
	var reply interface{ ErrorCode() string }
	if errors.As(err, &reply) {
		return reply.ErrorCode()
	}
	return ""
}

// httpStatus is 0 unless err is the store's reply.
func httpStatus(err error) int {
	if reply, ok := errors.AsType[*awshttp.ResponseError](err); ok {
		return reply.HTTPStatusCode()
	}
	return 0
}
