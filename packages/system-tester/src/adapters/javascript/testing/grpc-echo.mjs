// A gRPC service that returns the text that it gets. It needs no .proto file, since its messages are plain text.

import { EventEmitter } from 'node:events'
import { promisify } from 'node:util'
import grpc from '@grpc/grpc-js'

const codecs = {
  requestSerialize: Buffer.from,
  responseSerialize: Buffer.from,
  requestDeserialize: String,
  responseDeserialize: String,
}
const service = {
  unary: { path: '/test.Echo/Unary', ...codecs },
  stream: { path: '/test.Echo/Stream', requestStream: true, responseStream: true, ...codecs },
}
const Client = grpc.makeGenericClientConstructor(service, 'Echo')

/** A unary call with the text `fail` fails, and one with `wait` gets no answer. `calls` emits `cancelled`. */
export async function startEchoServer(
  address,
  options = {},
  credentials = grpc.ServerCredentials.createInsecure(),
) {
  const server = new grpc.Server(options)
  const calls = new EventEmitter()
  const watch = (call) => call.on('cancelled', () => calls.emit('cancelled'))
  server.addService(service, {
    unary(call, reply) {
      if (call.request === 'wait') watch(call)
      else if (call.request === 'fail')
        reply({ code: grpc.status.NOT_FOUND, details: 'no such key' })
      else reply(null, call.request)
    },
    stream: (call) => watch(call).pipe(call),
  })
  const port = await promisify(server.bindAsync).call(server, address, credentials)
  return { server, port, calls }
}

export function echoClient(address, options = {}, credentials = grpc.credentials.createInsecure()) {
  return new Client(address, credentials, { 'grpc.enable_http_proxy': 0, ...options })
}
