export { isPrivatePage, itemsOfPage, type PageItem, topicsOfPage } from './items.ts'
export {
  bodyOfItem,
  type ExportedPage,
  frontAndBodyOf,
  frontOfItem,
  isPageOf,
  type ItemContent,
  pageText,
  readItemPage,
} from './item-page.ts'
export { type Passage, passagesOfPage } from './quotes.ts'
export { markdownOfRst } from './rst.ts'
