import { natural, struct } from './schema/index.ts'

/** The schema type of a `RequestId`. */
export const requestId = struct({ client: natural, sequence: natural })
