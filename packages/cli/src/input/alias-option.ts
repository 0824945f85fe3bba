import { Option } from 'commander'

/** Another spelling of a flag: that of an earlier release, or of another program. */
export class AliasOption extends Option {
  /** The flag that it stands for, such as `--nodes`. */
  readonly primary: string

  /** @param remark how its value differs from that of the primary flag */
  constructor(flags: string, primary: string, remark?: string) {
    super(flags, `same as ${primary}${remark === undefined ? '' : `; ${remark}`}`)
    this.primary = primary
    this.helpGroup('Aliases:')
  }
}
