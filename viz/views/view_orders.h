/* viz/views/view_orders.h - orders from the mouse: the menu of a part, and dragging a VM to a node.
 *
 * Both gestures result in WISH_ORDER, with an item of the timeline as JSON in
 * selection->orders.item. The order applies to the selected instant, so playback stops as soon
 * as either gesture begins. */
#ifndef ORRERY_VIZ_VIEW_ORDERS_H
#define ORRERY_VIZ_VIEW_ORDERS_H

#include "viz/views/control.h"

/* Handles an input for the menu or for dragging. Returns false if control_take must still handle
 * the input. */
bool view_orders_take(struct selection *selection, const struct history *history,
                      const struct display *display, const struct control_input *input,
                      enum control_wish *wish);
/* Draws the menu, the dragged VM, and the result of the last order. Returns true if a menu or a
 * dragged VM is shown, in which case no hint should be drawn. */
bool view_orders_draw(struct display *display, const struct view *view);

#endif
