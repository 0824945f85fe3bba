import type { SharedMark } from '@quorate/protocol-api/contract/schema/type'

/**
 * Headers, transactions and blocks extend this class. It is empty at run time. To the type checker
 * it marks values that never change, so that messages and records hold them as they are.
 */
export const ImmutableValue = class {} as unknown as abstract new () => SharedMark
