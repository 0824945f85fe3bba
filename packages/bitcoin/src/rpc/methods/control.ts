import { RpcError } from '../../rpc-error.ts'
import type { Methods } from '../rpc-context.ts'

const logCategories =
  `addrman bench blockstorage cmpctblock coindb estimatefee http i2p ipc leveldb libevent
  mempool mempoolrej net proxy prune qt rand reindex rpc scan selectcoins tor txpackages txreconciliation
  validation walletdb zmq`.split(/\s+/)

/** Methods that control the node. */
export const controlMethods: Methods = {
  uptime: { parameters: [], run: () => Math.floor(process.uptime()) },
  ping: {
    parameters: [],
    run: ({ peers }) => {
      for (const { connection } of peers.all) connection.ping()
      return null
    },
  },
  getrpcinfo: {
    parameters: [],
    run: ({ running, logPath }) => ({
      active_commands: Array.from(running, ({ method, startedAtMs }) => ({
        method,
        duration: Math.round((performance.now() - startedAtMs) * 1_000),
      })),
      logpath: logPath,
    }),
  },
  logging: {
    parameters: ['include?: array', 'exclude?: array'],
    run: (_context, args) => {
      if (args.texts('include', []).length > 0)
        throw new RpcError('invalidParameter', "this node logs none of Bitcoin Core's categories")
      return Object.fromEntries(logCategories.map((category) => [category, false]))
    },
  },
  // The node locks no memory for keys.
  getmemoryinfo: {
    parameters: ['mode?: string'],
    run: (_context, args) => {
      if (args.text('mode', 'stats') !== 'stats')
        throw new RpcError('invalidParameter', `unknown mode ${args.text('mode')}`)
      return { locked: { used: 0, free: 0, total: 0, locked: 0, chunks_used: 0, chunks_free: 0 } }
    },
  },
  getzmqnotifications: {
    parameters: [],
    run: ({ zmq }) =>
      (zmq?.notifiers ?? []).map(({ topic, address, highWaterMark }) => ({
        type: `pub${topic}`,
        address,
        hwm: highWaterMark,
      })),
  },
  stop: {
    parameters: ['wait?: number'],
    run: ({ stop }, args) => {
      // Let the response go out first.
      setTimeout(stop, Math.max(50, args.integer('wait', 0)))
      return 'Quorate stopping'
    },
  },
  echo: {
    parameters: ['arg0', 'arg1', 'arg2', 'arg3', 'arg4', 'arg5', 'arg6', 'arg7', 'arg8', 'arg9'],
    run: (_context, args) => args.entries.map(([, value]) => value),
  },
}
