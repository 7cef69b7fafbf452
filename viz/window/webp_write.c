/* viz/window/webp_write.c - encodes an animation with libwebp. */
#include "viz/window/webp_write.h"

#include "base/whole_file.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <webp/encode.h>
#include <webp/mux.h>

#define EFFORT 1 /* libwebp's lossless presets go from 0, the fastest, to 9. */

struct webp_writer {
    WebPAnimEncoder *encoder;
    WebPConfig config;
    WebPPicture picture;
    int32_t time_ms;
};

struct webp_writer *webp_writer_new(int32_t width, int32_t height)
{
    struct webp_writer *writer = calloc(1, sizeof *writer);
    if (writer == NULL || !WebPConfigInit(&writer->config) ||
        !WebPConfigLosslessPreset(&writer->config, EFFORT) || !WebPPictureInit(&writer->picture)) {
        free(writer);
        return NULL;
    }
    writer->picture.use_argb = 1;
    writer->picture.width = width;
    writer->picture.height = height;
    writer->encoder = WebPAnimEncoderNew(width, height, NULL);
    if (writer->encoder == NULL || !WebPPictureAlloc(&writer->picture)) {
        webp_writer_free(writer);
        return NULL;
    }
    return writer;
}

void webp_writer_free(struct webp_writer *writer)
{
    if (writer != NULL) {
        WebPAnimEncoderDelete(writer->encoder);
        WebPPictureFree(&writer->picture);
        free(writer);
    }
}

uint32_t *webp_writer_pixels(struct webp_writer *writer, size_t *pitch)
{
    *pitch = (size_t)writer->picture.argb_stride;
    return writer->picture.argb;
}

bool webp_writer_add(struct webp_writer *writer, int32_t duration_ms)
{
    const int32_t begins_ms = writer->time_ms;
    writer->time_ms += duration_ms;
    return WebPAnimEncoderAdd(writer->encoder, &writer->picture, begins_ms, &writer->config) != 0;
}

static bool print_data(const void *context, FILE *out)
{
    const WebPData *data = context;
    return fwrite(data->bytes, 1, data->size, out) == data->size;
}

int webp_writer_save(struct webp_writer *writer, const char *path, const char *source)
{
    char xmp[512];
    snprintf(xmp, sizeof xmp,
             "<rdf:RDF xmlns:rdf='http://www.w3.org/1999/02/22-rdf-syntax-ns#'>"
             "<rdf:Description rdf:about='' xmlns:dc='http://purl.org/dc/elements/1.1/' "
             "dc:source='%s'/></rdf:RDF>",
             source);
    const WebPData metadata = {(const uint8_t *)xmp, strlen(xmp)};
    WebPData frames = {0}, whole = {0};
    WebPMux *mux = WebPAnimEncoderAdd(writer->encoder, NULL, writer->time_ms, NULL) &&
                           WebPAnimEncoderAssemble(writer->encoder, &frames)
                       ? WebPMuxCreate(&frames, 0)
                       : NULL;
    const bool is_ready = mux != NULL &&
                          WebPMuxSetChunk(mux, "XMP ", &metadata, 0) == WEBP_MUX_OK &&
                          WebPMuxAssemble(mux, &whole) == WEBP_MUX_OK;
    const int error = is_ready ? whole_file_write(path, true, print_data, &whole) : ENOMEM;
    WebPMuxDelete(mux);
    WebPDataClear(&frames);
    WebPDataClear(&whole);
    return error;
}
