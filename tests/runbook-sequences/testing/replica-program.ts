// A program with one replica, which answers its parent's calls. Its arguments are the URL of a build's
// `quorate/cluster`, and the replica's options as JSON.
import type * as Cluster from '@quorate/cluster'
import { machine } from './key-set-machine.ts'
import type { Calls } from './subject.ts'
import { keyPrefix } from './writes.ts'

export interface Request {
  readonly number: number
  readonly name: keyof Calls
  readonly operands: readonly string[]
}

export interface Answer {
  readonly number: number
  readonly result?: unknown
  readonly error?: string
}

function fail(error: Error): never {
  console.error(`${error.name}: ${error.message}`)
  process.exit(2)
}

process.on('disconnect', () => process.exit())
const [library = '', options = ''] = process.argv.slice(2)
const { createReplica }: typeof Cluster = await import(library)
const replica = await createReplica({
  ...(JSON.parse(options) as { members: string[]; self: string; directory: string }),
  machine,
  onEvent: ({ level, message }) => console.error(`${level}: ${message}`),
  onFailure: fail,
}).catch(fail)

const calls: Calls = {
  write: (key, value) => Promise.all([replica.put(key, value), replica.run.add(key)]),
  async read() {
    const inMachine = await replica.read((state) => state.keys)
    const { entries } = await replica.list(keyPrefix)
    return entries.filter(({ key }) => inMachine.has(key)).map(({ key, value }) => [key, value])
  },
  id: async () => replica.status().id,
  members: async () =>
    (await replica.members()).map(({ id, name, peerUrls, isLearner }) => ({
      id,
      name,
      address: peerUrls.join().replace('http://', ''),
      isLearner,
    })),
  remove: (id) => replica.removeMember(id),
  move: (id, address) => replica.moveMember(id, address),
  backup: (file) => replica.backup(file),
  metrics: async () => replica.metrics(),
}

async function answer({ number, name, operands }: Request): Promise<Answer> {
  try {
    return { number, result: await calls[name](...(operands as [string, string])) }
  } catch (error) {
    return { number, error: String(error) }
  }
}

process.on('SIGTERM', () => void replica.close().then(() => process.exit()))
process.on(
  'message',
  (request: Request) => void answer(request).then((reply) => process.send?.(reply)),
)
console.log('ready')
