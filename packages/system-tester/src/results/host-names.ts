import { nodeName } from '@quorate/protocol-api/contract/roles'
import type { Lane } from '@quorate/reports/diagram/message-diagram'
import { isClient } from '../harness/message.ts'
import { numberOf } from '../harness/settings.ts'
import type { TestRun } from '../harness/test-run.ts'

/** The names of a test's participants in reports: `server 1` for `n1`, and `client 4` for `c4`. */
export class HostNames {
  /** By node, if the test is of a system. */
  readonly roles: readonly string[] | undefined
  readonly #ids: readonly string[]
  readonly #hasFailure: boolean
  readonly #userProperties: readonly string[]

  constructor({ plan, workload, failure }: TestRun) {
    this.#hasFailure = failure !== undefined
    const { system, userProperties = [] } = workload
    this.#userProperties = userProperties
    this.#ids = plan.settings.nodeIds
    this.roles = system && this.#ids.map((id) => system.roles.get(id) ?? 'node')
  }

  /** A service keeps its name. */
  of(id: string): string {
    if (isClient(id)) return `client ${id.slice(1)}`
    return this.#ids.includes(id) ? nodeName(this.roles, numberOf(id)) : id
  }

  laneOf(id: string): Lane {
    const node = this.#ids.indexOf(id)
    const nodeRole = this.roles?.[node]
    const label = node < 0 ? id : String(numberOf(id))
    return { name: this.of(id), label, role: 'node', ...(nodeRole && { nodeRole }) }
  }

  /** Replaces the ids of nodes in the detail of a property. What a user's property says stays as it is. */
  inDetail(detail: string, property: string): string {
    if (this.#userProperties.includes(property)) return detail
    return this.#hasFailure ? this.inOwnWords(detail) : this.within(detail)
  }

  /** Replaces the ids of nodes before the first colon, after which a sentence quotes a program's output. */
  inOwnWords(sentence: string): string {
    return sentence.replace(/^.*?(?=: |$)/s, (words) => this.within(words))
  }

  /** Replaces the ids of nodes in a sentence, except within quotes, where they are a program's own values. */
  within(text: string): string {
    return text.replace(
      /"(?:\\.|[^"\\])*"|(?<!\w)'[^']*'|(?<![\w/.-])n\d+(?![\w/-]|\.\w)/g,
      (word) => (this.#ids.includes(word) ? this.of(word) : word),
    )
  }
}
