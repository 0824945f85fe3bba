import type { Server } from 'node:net'
import { nativeModule, whenLoaded } from '../module-loading.ts'
import { override } from './bindings.ts'
import type { HostSockets } from './host-sockets.ts'

type NativeClass = { readonly prototype: object }

/** Ends the test when the program uses a part of the network that has no virtual form. */
export function reportUnsupported({ link }: HostSockets): void {
  const stop = (action: string): never => link.escape(action)
  const forbid = (action: string, owner: object, names: readonly string[]): void => {
    for (const name of names) override(owner, { [name]: () => stop(action) })
  }
  const { UDP } = nativeModule<{ UDP: NativeClass }>('udp_wrap')
  const { Pipe } = nativeModule<{ Pipe: NativeClass }>('pipe_wrap')
  const { TCP } = nativeModule<{ TCP: NativeClass }>('tcp_wrap')
  const udpMethods = ['open', 'bind', 'bind6', 'connect', 'connect6', 'send', 'send6']
  forbid('used UDP', UDP.prototype, udpMethods)
  forbid('used a Unix socket', Pipe.prototype, ['connect'])
  // Locks and admin interfaces listen on one. A host has no second process, so nobody connects.
  override(Pipe.prototype, { bind: () => 0, listen: () => 0 })
  forbid('opened a socket by its file descriptor', TCP.prototype, ['open'])
  whenLoaded('cluster', () =>
    forbid('used node:cluster', process.getBuiltinModule('node:cluster'), ['fork']),
  )

  const net = process.getBuiltinModule('node:net')
  const { listen } = net.Server.prototype
  override(net.Server.prototype, {
    listen(this: Server, ...args: unknown[]) {
      if (Object(args[0]).fd >= 0) stop('listened on a file descriptor')
      return Reflect.apply(listen, this, args)
    },
  })
}
