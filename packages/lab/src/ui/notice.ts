import { signal } from '@preact/signals'
import { errorText } from '../error-text.ts'

/** The status line under the header: a file that is being opened, or an error. */
export const notice = signal<{ readonly text: string; readonly isError: boolean } | undefined>(
  undefined,
)

export function showError(error: unknown): void {
  notice.value = { text: errorText(error), isError: true }
}
