/** The first node is the primary and holds the data. The others forward their requests to it. */
import { call, cluster, codes, hasCode, on, plantedBug, RpcError } from './node.ts'

type Request =
  | { type: 'read'; key: number }
  | { type: 'write'; key: number; value: number }
  | { type: 'cas'; key: number; from: number; to: number }

const bug = plantedBug('cached-read', 'unconditional-cas', 'fail-on-timeout')
const values = new Map<number, number>()
const cache = new Map<number, object>()

function execute(request: Request): object {
  const value = values.get(request.key)
  if (request.type !== 'write' && value === undefined)
    throw new RpcError(codes.noSuchKey, 'no such key')
  if (request.type === 'read') return { value }
  if (request.type === 'cas' && value !== request.from && bug !== 'unconditional-cas')
    throw new RpcError(codes.mismatch, `the value is ${value}`)
  values.set(request.key, request.type === 'cas' ? request.to : request.value)
  return {}
}

async function forward(primary: string, request: Request): Promise<object> {
  const cached = request.type === 'read' && cache.get(request.key)
  if (cached && bug === 'cached-read') return cached
  try {
    const reply = await call(primary, request)
    if (request.type === 'read') cache.set(request.key, reply)
    return reply
  } catch (error) {
    // After a timeout the primary may still execute the request, so a definite error would be untrue.
    if (bug === 'fail-on-timeout' && hasCode(error, codes.timeout))
      throw new RpcError(codes.unavailable, 'the primary is unreachable')
    throw error
  }
}

for (const type of ['read', 'write', 'cas']) {
  on<Request>(type, (request) => {
    const [primary = cluster.self] = cluster.nodes
    return primary === cluster.self ? execute(request) : forward(primary, request)
  })
}
