export { isPrivatePage, itemsOfPage, type PageItem, topicsOfPage } from './items.ts'
export {
  bodyOfItem,
  frontAndBodyOf,
  frontOfItem,
  isPageOf,
  type ItemContent,
  type ItemPage,
  pageText,
  readItemPage,
} from './item-page.ts'
