/** The names of earlier releases. */

export {
  /** @deprecated Use `bigInt64`. */
  bigInt64 as id,
  /** @deprecated Use `enumeration`. */
  enumeration as choice,
  /** @deprecated Use `int64`. */
  int64 as whole,
} from './protobuf.ts'
