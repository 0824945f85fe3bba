export { normalizeSettings } from './normalize-settings.ts'
export {
  isDecimal,
  isRepeatable,
  plainName,
  settingFrom,
  settingTexts,
  wholeNumberIn,
} from './setting-text.ts'
export {
  fieldNamed,
  nameOf,
  type Setting,
  type SettingField,
  settingFields,
  settings,
} from './settings.ts'
