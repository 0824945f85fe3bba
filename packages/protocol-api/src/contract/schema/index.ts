export { equalBytes } from '@quorate/primitives/equal-bytes'
export { ascendingNodes, byNode, map, nodeSet, perNode, set } from './collections.ts'
export {
  type Kinds,
  list,
  option,
  struct,
  type UnionType,
  type UnionValue,
  union,
} from './composites.ts'
export { DecodeError } from './decode-error.ts'
export { FieldOperations, type Fields, type FieldValues, type KindFields } from './fields.ts'
export { checkNoFieldForgotten, checkNothingForgotten, ForgottenPart } from './forgotten.ts'
export { finish, mix, mixBytes, mixNumber, mixText } from './hash.ts'
export { Reader } from './reader.ts'

export { bigNatural, bool, bytes, int, natural, nodeId, oneOf, padding, text } from './scalars.ts'
export { durable, immutable, type SharedType, type SharedValue, shared } from './shared.ts'
export {
  decode,
  encode,
  type FieldObject,
  type Immutable,
  type Infer,
  type Measured,
  type Type,
  type View,
} from './type.ts'
export { naturalSize, Writer } from './writer.ts'
