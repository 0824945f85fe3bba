import { postJson } from '../post-json.ts'

/** A version of a document, whose name has the form `TENANT/NUMBER`. */
export interface Revision {
  readonly document: string
  readonly version: number
}

export function indexerClient(port: number) {
  return {
    async save({ document, version }: Revision): Promise<void> {
      await postJson(port, 'save', { document, version })
    },
    /** Returns the indexed version of each document. */
    index: () => postJson<Record<string, string>>(port, 'index', {}),
  }
}
