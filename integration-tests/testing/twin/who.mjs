/** The one gRPC method of the twin's members. */
const bytes = (text) => Buffer.from(text);

/** Every member answers it under the names of both services, so that a call at a wrong member shows. */
export const whoOf = (service) => ({
  path: `/twin.${service}/Who`,
  requestStream: false,
  responseStream: false,
  requestSerialize: bytes,
  requestDeserialize: String,
  responseSerialize: bytes,
  responseDeserialize: String,
});
