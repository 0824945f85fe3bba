import {
  calls,
  type EtcdStore,
  encodeCall,
  type MemberAttributes,
  memberAttributes,
} from '@quorate/state-machines/etcd'
import type { Membership } from '../members/membership.ts'
import { CallError } from '../wire/method.ts'
import type { Proposer } from './proposer.ts'

interface Service {
  readonly store: EtcdStore
  readonly proposer: Proposer
  readonly isLeader: boolean
}

const tickMs = 250

/**
 * Keeps this member's name and client URLs in the replicated store, where the other members look them up. The
 * leader also deletes the attributes of former members.
 */
export class AttributePublisher {
  readonly #service: Service
  readonly #members: Membership
  readonly #own: MemberAttributes
  #timer: NodeJS.Timeout | undefined

  constructor(service: Service, members: Membership, own: MemberAttributes) {
    this.#service = service
    this.#members = members
    this.#own = own
  }

  start(): void {
    this.#timer = setTimeout(() => void this.#publishChanges(), tickMs).unref()
  }

  stop(): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
  }

  async #publishChanges(): Promise<void> {
    try {
      for (const attributes of this.#changes()) {
        const request = memberAttributes.encode(attributes)
        await this.#service.proposer.write(encodeCall({ call: calls.publish, request }))
      }
    } catch (error) {
      // If the cluster is unavailable, the next tick tries again.
      if (!(error instanceof CallError)) throw error
    }
    this.#timer?.refresh()
  }

  #changes(): MemberAttributes[] {
    const { store, isLeader } = this.#service
    if (!store.isUpgraded) return []
    const own = this.#own
    const ids = this.#members.list().map(({ id }) => id)
    const former = isLeader ? [...store.members.keys()].filter((id) => !ids.includes(id)) : []
    const { name, clientURLs } = store.members.get(own.ID) ?? noAttributes(own.ID)
    const isPublished = name === own.name && clientURLs.join() === own.clientURLs.join()
    return [...(isPublished || !ids.includes(own.ID) ? [] : [own]), ...former.map(noAttributes)]
  }
}

function noAttributes(id: bigint): MemberAttributes {
  return { ID: id, name: '', clientURLs: [] }
}
