import { enumeration, message, text } from '@quorate/state-machines/etcd'
import { CallError, codes } from '../../wire/method.ts'
import { type Handlers, streaming, unary } from '../handler.ts'

export const grpcHealthPrefix = '/grpc.health.v1.Health/'

const request = message({ service: text(1) })
const response = message({
  status: enumeration(1, ['UNKNOWN', 'SERVING', 'NOT_SERVING', 'SERVICE_UNKNOWN']),
})
const statuses = { serving: 1, notServing: 2, serviceUnknown: 3 } as const

/**
 * gRPC's health checking protocol. As in etcd, only the whole server (the empty name) has a status, and it
 * does not depend on a leader. A node that stops ends all streams, which clients take as unhealthy.
 */
export function healthHandlers(isStopping: () => boolean): Handlers {
  return {
    [`${grpcHealthPrefix}Check`]: unary('anybody', request, response, ({ service }) => {
      if (service !== '') throw new CallError(codes.notFound, 'unknown service')
      return { status: isStopping() ? statuses.notServing : statuses.serving }
    }),
    [`${grpcHealthPrefix}Watch`]: streaming('anybody', request, response, (stream) => ({
      message: (encoded) => {
        const isKnown = request.decode(encoded).service === ''
        stream.send(
          response.encode({ status: isKnown ? statuses.serving : statuses.serviceUnknown }),
        )
      },
    })),
  }
}
