/** The one gRPC method of the twin's members. */
const bytes = (text) => Buffer.from(text);

export const WHO = {
  path: '/twin.Member/Who',
  requestStream: false,
  responseStream: false,
  requestSerialize: bytes,
  requestDeserialize: String,
  responseSerialize: bytes,
  responseDeserialize: String,
};
