package bucket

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

	"github.com/aws/aws-sdk-go-v2/aws"
	awshttp "github.com/aws/aws-sdk-go-v2/aws/transport/http"
	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"
	"gocloud.dev/blob/s3blob"
)

func (c *cloud) openS3(ctx context.Context, u *url.URL, o Options) error {
	template := s3.PutObjectInput{Bucket: &u.Host, ContentType: new(contentType), IfNoneMatch: new("*")}
	if err := encryptS3(&template, o); err != nil {
		return err
	}
	client, err := c.s3Client(ctx, u.Query())
	if err != nil {
		return err
	}
	c.create = func(ctx context.Context, key string, data []byte) error {
		return putS3(ctx, client, template, key, data)
	}
	c.blobs, err = s3blob.OpenBucket(ctx, client, u.Host, nil)
	return err
}

func (c *cloud) s3Client(ctx context.Context, query url.Values) (*s3.Client, error) {
	endpoint, addressing := query.Get("endpoint"), query.Get("addressing")
	if !slices.Contains([]string{"", "path", "virtual"}, addressing) {
		return nil, fmt.Errorf("addressing is %q: want path or virtual", addressing)
	}
	// The credential providers get the private CA too: a store may run its own STS.
	httpClient := awshttp.NewBuildableClient().WithTransportOptions(func(t *http.Transport) {
		t.TLSClientConfig = c.transport.TLSClientConfig.Clone()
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

// putS3 bypasses the driver's writer, which buffers a copy for multipart uploads and
// omits the Content-MD5 that buckets with Object Lock require.
func putS3(ctx context.Context, client *s3.Client, input s3.PutObjectInput, key string, data []byte) error {
	sum := md5.Sum(data) //nolint:gosec // see the import
	input.Key, input.Body, input.ContentMD5 = &key, bytes.NewReader(data), new(base64.StdEncoding.EncodeToString(sum[:]))
	_, err := client.PutObject(ctx, &input)
	switch status := httpStatus(err); {
	case status == http.StatusPreconditionFailed:
		return ErrExists
	case status == http.StatusNotImplemented && input.IfNoneMatch != nil:
		// The store has no conditional writes. Looking first leaves a race, which is
		// harmless: writers of one key write the same data.
		_, err = client.HeadObject(ctx, &s3.HeadObjectInput{Bucket: input.Bucket, Key: &key})
		if httpStatus(err) != http.StatusNotFound {
			return cmp.Or(err, ErrExists)
		}
		input.IfNoneMatch = nil
		return putS3(ctx, client, input, key, data)
	}
	return err
}

// httpStatus is 0 unless err is the store's reply.
func httpStatus(err error) int {
	if reply, ok := errors.AsType[*awshttp.ResponseError](err); ok {
		return reply.HTTPStatusCode()
	}
	return 0
}
