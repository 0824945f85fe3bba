import type { Answer } from '../../machines/etcd/answer.ts'
import type { RequestId } from '../../model/index.ts'
import { type Hearing, StoreChecker } from './store-checker.ts'
import { writeAnswerText } from './store-text.ts'

/** The response to a write matches the model's at the write's index in the committed log. */
export class WritesMatchLog extends StoreChecker {
  readonly property = 'writes match the log'
  /** By session: its latest write. A session has one write outstanding at a time. */
  private readonly due = new Map<number, { readonly sequence: number; readonly text: string }>()

  committed({ client, sequence }: RequestId, answer: string, revision: number): void {
    this.due.set(client, { sequence, text: `${answer} at revision ${revision}` })
  }

  answered(hearing: Hearing, request: RequestId, call: number, answer: Answer): void {
    const due = this.due.get(request.client)
    if (due?.sequence !== request.sequence) return
    const text = `${writeAnswerText(call, answer)} at revision ${answer.revision}`
    if (text !== due.text)
      this.fail(`client ${hearing.client} was told '${text}', but the log has '${due.text}'`, [
        hearing,
      ])
  }
}
