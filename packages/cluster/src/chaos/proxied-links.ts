import type { NodeId } from '@quorate/protocol-api'
import { LinkProxy } from './link-proxy.ts'

interface Link {
  readonly from: NodeId
  readonly to: NodeId
  readonly peerPort: number
  readonly proxy: LinkProxy
}

/** A proxy for each direction of each link between local nodes. A cut outlasts the restart of a node. */
export class ProxiedLinks {
  readonly #links: readonly Link[]

  /** @param peerPorts the port at which each node listens for its peers */
  static async between(peerPorts: readonly number[]): Promise<ProxiedLinks> {
    const links: Link[] = []
    for (const from of peerPorts.keys()) {
      for (const [to, peerPort] of peerPorts.entries())
        if (from !== to) links.push({ from, to, peerPort, proxy: await LinkProxy.to(peerPort) })
    }
    return new ProxiedLinks(links)
  }

  private constructor(links: readonly Link[]) {
    this.#links = links
  }

  /** The proxies that a node dials. They are listed by the peer's port, since its number changes if it rejoins. */
  proxyPortsOf(node: NodeId): Record<number, number> {
    const own = this.#links.filter(({ from }) => from === node)
    return Object.fromEntries(own.map(({ peerPort, proxy }) => [peerPort, proxy.port]))
  }

  cut(isCut: (from: NodeId, to: NodeId) => boolean): void {
    for (const { from, to, proxy } of this.#links) if (isCut(from, to)) proxy.cut()
  }

  heal(): void {
    for (const { proxy } of this.#links) proxy.heal()
  }

  close(): void {
    for (const { proxy } of this.#links) proxy.close()
  }
}
